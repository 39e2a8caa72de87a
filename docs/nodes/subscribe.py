"""Prints the writes of a cluster with ZeroMQ fan-out. Needs pyzmq.

    python3 subscribe.py tcp://10.0.0.1:6001 tcp://10.0.0.2:6001
"""

import io
import sys

import zmq


def number(data: io.BytesIO) -> int:
    """Reads an unsigned LEB128 number."""
    byte = data.read(1)[0]
    return byte if byte < 128 else byte - 128 + (number(data) << 7)


def word(data: io.BytesIO) -> bytes:
    return data.read(number(data))


def words(data: io.BytesIO) -> list[bytes]:
    return [word(data) for _ in range(number(data))]


def commands(data: io.BytesIO) -> list[list[bytes]]:
    """Returns the Redis commands in a request. Its first byte is its kind."""
    kind = data.read(1)[0]
    if kind == 1:
        return [words(data)]
    if kind == 2:  # A transaction, after the versions and names of its watched keys.
        for _ in range(number(data)):
            number(data), word(data)
        return [words(data) for _ in range(number(data))]
    if kind == 3:  # A request that runs at most once, after its id.
        word(data)
        return commands(data)
    return []  # The nodes' own housekeeping.


socket = zmq.Context().socket(zmq.SUB)
socket.subscribe(b"")
for address in sys.argv[1:]:
    socket.connect(address)

last = None
while True:
    topic, previous, *rest = socket.recv_multipart()
    if last is None:
        last = int(previous)
        print(f"following after entry {last}", flush=True)
    if int(previous) > last:
        print(f"may have missed entries {last + 1} to {int(previous)}", flush=True)
        last = int(previous)
    if topic == b"command" and int(rest[0]) > last:
        last = int(rest[0])
        for command in commands(io.BytesIO(rest[1])):
            print(last, command, flush=True)
