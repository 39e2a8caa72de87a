"""Runs copies of raft.py with one bug in virtual time. Each line of input is a call of the trait `Nodes`."""

import collections
import json
import random
import signal
import sys

from plant import plant

LATENCY = 0.0002
program = {"__name__": "raft"}
exec(plant(sys.argv[1]), program)
random.seed(0)


def hang(*_):
    raise TimeoutError


class Group:
    def __init__(self):
        self.now, self.ticks, self.nodes, self.outputs = 0.0, 0, {}, collections.deque()

    def run(self, node, work):
        signal.setitimer(signal.ITIMER_VIRTUAL, 0.2)
        try:
            work()
        except Exception as error:
            self.nodes.pop(node, None)
            if not isinstance(error, TimeoutError):
                self.outputs.append((node, "exit", repr(error)))
        signal.setitimer(signal.ITIMER_VIRTUAL, 0)

    def start(self, node):
        self.nodes.pop(node, None)
        self.outputs = collections.deque(output for output in self.outputs if output[0] != node)

    def send(self, node, line):
        message = json.loads(line)
        if message["body"]["type"] == "init":
            write = lambda line: self.outputs.append((node, "line", line))
            self.nodes[node] = program["Raft"](message["body"], lambda: self.now, write)
        if node in self.nodes:
            self.run(node, lambda: self.nodes[node].handle(message))

    def next(self, until_us):
        until = until_us / 1e6
        while self.now < until:
            tick = (self.ticks + 1) * program["TICK"]
            if self.outputs and self.now < tick:
                self.now += LATENCY
                return print(json.dumps([round(self.now * 1e6), *self.outputs.popleft()]), flush=True)
            if tick >= until:
                break
            self.now, self.ticks = max(self.now, tick), self.ticks + 1
            for node, raft in list(self.nodes.items()):
                self.run(node, raft.tick)
        self.now = max(self.now, until)
        print(json.dumps([round(self.now * 1e6), 0, "none", ""]), flush=True)


signal.signal(signal.SIGVTALRM, hang)
groups = collections.defaultdict(Group)
for call in sys.stdin:
    group, method, *arguments = json.loads(call)
    if method == "drop":
        groups.pop(group, None)
    else:
        getattr(groups[group], method)(*arguments)
