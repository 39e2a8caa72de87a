"""An empty Raft node. Save it as raft.py, and check it with:

    raftarium check -- python3 raft.py

Each line of standard input and output is a message. Print everything else with log().
"""

import json
import queue
import sys
import threading
import time
from typing import Any

Body = dict[str, Any]


def log(*words: object) -> None:
    print(*words, file=sys.stderr, flush=True)


class Node:
    def __init__(self, node_id: str, node_ids: list[str]) -> None:
        self.id = node_id
        self.peers = [other for other in node_ids if other != node_id]
        self.last_msg_id = 0
        # Your state goes here: see "State" in Figure 2 of the paper.

    def on_tick(self, now: float) -> None:
        """Called every 10 ms, with the time in seconds. Start elections and send heartbeats here."""

    def on_message(self, src: str, body: Body, now: float) -> None:
        """Called for each message from a peer or a client."""
        if body["type"] in ("read", "write", "cas"):
            self.reply(src, body, {"type": "error", "code": 10, "text": "not written yet"})
        else:
            log("no handler for", body)

    def send(self, dest: str, body: Body) -> int:
        """Returns the message's id, which a reply has as `in_reply_to`."""
        self.last_msg_id += 1
        print(json.dumps({"src": self.id, "dest": dest, "body": {**body, "msg_id": self.last_msg_id}}), flush=True)
        return self.last_msg_id

    def reply(self, dest: str, request: Body, body: Body) -> None:
        self.send(dest, {**body, "in_reply_to": request["msg_id"]})


def main() -> None:
    init = json.loads(sys.stdin.readline())
    node = Node(init["body"]["node_id"], init["body"]["node_ids"])
    node.reply(init["src"], init["body"], {"type": "init_ok"})
    lines: queue.Queue[str] = queue.Queue()

    def read() -> None:
        for line in sys.stdin:
            lines.put(line)
        lines.put("")

    # Only this thread touches the node, so it needs no locks.
    threading.Thread(target=read, daemon=True).start()
    next_tick = time.monotonic()
    while True:
        if time.monotonic() >= next_tick:
            node.on_tick(time.monotonic())
            next_tick = time.monotonic() + 0.01
        try:
            line = lines.get(timeout=max(0, next_tick - time.monotonic()))
        except queue.Empty:
            continue
        if not line:
            return
        message = json.loads(line)
        node.on_message(message["src"], message["body"], time.monotonic())


if __name__ == "__main__":
    main()
