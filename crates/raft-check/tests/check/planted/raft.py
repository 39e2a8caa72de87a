"""A correct Raft for Maelstrom's lin-kv, written straight from Figures 2 and 13. plant.py plants bugs in `Raft`."""

import copy
import json
import queue
import random
import sys
import threading
import time

ELECTION_TIMEOUT = 0.2
HEARTBEAT_INTERVAL = 0.05
TICK = 0.01


class Node:
    """Messages, the disk and the key-value store."""

    def __init__(self, init, now, write):
        self.me, self.now, self.write = init["node_id"], now, write
        self.peers = [node for node in init["node_ids"] if node != self.me]
        self.disk = init.get("state")
        self.store, self.requests, self.msg_id = {}, {}, 0
        self.term, self.voted_for, self.role = 0, None, "follower"
        self.log, self.snapshot, self.snapshot_index, self.snapshot_term = [], "[]", 0, 0
        self.commit_index = self.last_applied = 0
        self.votes, self.waiting = set(), {}
        self.next_index = {peer: 1 for peer in self.peers}
        self.match_index = {peer: 0 for peer in self.peers}
        self.election_deadline = now() + ELECTION_TIMEOUT * random.uniform(1, 2)
        self.heartbeat_deadline = 0
        if self.disk:
            self.load(copy.deepcopy(self.disk))

    def send(self, dest, **body):
        self.msg_id += 1
        self.write(json.dumps({"src": self.me, "dest": dest, "body": dict(body, msg_id=self.msg_id)}))

    def call(self, peer, **request):
        self.send(peer, **request)
        self.requests[self.msg_id] = request

    def reply(self, message, body):
        self.send(message["src"], in_reply_to=message["body"]["msg_id"], **body)

    def handle(self, message):
        body, kind = message["body"], message["body"]["type"]
        if kind == "init":
            self.reply(message, {"type": "init_ok", "supports": ["restart", "snapshot", "applied"]})
            self.restore()
        elif kind == "crash":
            self.reply(message, {"type": "crash_ok", "state": self.disk})
        elif kind == "take_snapshot":
            self.take_snapshot(json.dumps(list(self.store.items())))
            self.reply(message, {"type": "take_snapshot_ok"})
        elif kind in ("read", "write"):
            if not self.start(message):
                self.reply(message, {"type": "error", "code": 11})
        elif "in_reply_to" in body:
            if body["in_reply_to"] in self.requests:
                getattr(self, "on_" + kind)(message["src"], self.requests[body["in_reply_to"]], body)
        else:
            self.reply(message, dict(getattr(self, "on_" + kind)(body), type=kind + "_res"))

    def save(self, **state):
        self.disk = copy.deepcopy(state)

    def restore(self):
        self.store = dict(json.loads(self.snapshot))
        if self.snapshot_index:
            self.send("c0", type="restored", index=self.snapshot_index)

    def execute(self, index, command, client):
        self.send("c0", type="applied", index=index, value=command.get("value"))
        if command["type"] == "write":
            self.store[command["key"]] = command["value"]
            answer = {"type": "write_ok"}
        elif command["key"] in self.store:
            answer = {"type": "read_ok", "value": self.store[command["key"]]}
        else:
            answer = {"type": "error", "code": 20}
        if client:
            self.reply(client, answer)


class Raft(Node):
    def persist(self):
        self.save(term=self.term, voted_for=self.voted_for, log=self.log, snapshot=self.snapshot,
                  snapshot_index=self.snapshot_index, snapshot_term=self.snapshot_term)

    def load(self, state):
        self.term = state["term"]
        self.voted_for = state["voted_for"]
        self.log = state["log"]
        self.snapshot = state["snapshot"]
        self.snapshot_index = state["snapshot_index"]
        self.snapshot_term = state["snapshot_term"]
        self.commit_index = self.snapshot_index
        self.last_applied = self.snapshot_index

    def last_index(self):
        return self.snapshot_index + len(self.log)

    def term_at(self, index):
        if index == self.snapshot_index:
            return self.snapshot_term
        return self.log[index - self.snapshot_index - 1]["term"]

    def reset_election_timer(self):
        self.election_deadline = self.now() + ELECTION_TIMEOUT * random.uniform(1, 2)

    def step_down(self, term):
        if self.role == "leader":
            self.reset_election_timer()
        self.term = term
        self.voted_for = None
        self.role = "follower"
        self.persist()

    def tick(self):
        if self.role == "leader" and self.now() > self.heartbeat_deadline:
            self.broadcast()
        if self.role != "leader" and self.now() > self.election_deadline:
            self.start_election()

    def start_election(self):
        self.term += 1
        self.role = "candidate"
        self.voted_for = self.me
        self.votes = {self.me}
        self.persist()
        self.reset_election_timer()
        for peer in self.peers:
            self.call(peer, type="request_vote", term=self.term, candidate_id=self.me,
                      last_log_index=self.last_index(), last_log_term=self.term_at(self.last_index()))

    def on_request_vote(self, args):
        if args["term"] < self.term:
            return {"term": self.term, "vote_granted": False}
        if args["term"] > self.term:
            self.step_down(args["term"])
        last_term = self.term_at(self.last_index())
        is_up_to_date = args["last_log_term"] > last_term or (
            args["last_log_term"] == last_term and args["last_log_index"] >= self.last_index())
        is_free = self.voted_for is None or self.voted_for == args["candidate_id"]
        if is_free and is_up_to_date:
            self.voted_for = args["candidate_id"]
            self.persist()
            self.reset_election_timer()
            return {"term": self.term, "vote_granted": True}
        return {"term": self.term, "vote_granted": False}

    def on_request_vote_res(self, peer, args, reply):
        if reply["term"] > self.term:
            self.step_down(reply["term"])
        if self.role == "candidate" and args["term"] == self.term and reply["vote_granted"]:
            self.votes.add(peer)
            if len(self.votes) > (len(self.peers) + 1) // 2:
                self.become_leader()

    def become_leader(self):
        self.role = "leader"
        for peer in self.peers:
            self.next_index[peer] = self.last_index() + 1
            self.match_index[peer] = 0
        self.broadcast()

    def start(self, message):
        if self.role != "leader":
            return False
        self.log.append({"term": self.term, "command": message["body"]})
        self.waiting[self.last_index()] = (self.term, message)
        self.persist()
        self.broadcast()
        return True

    def broadcast(self):
        self.heartbeat_deadline = self.now() + HEARTBEAT_INTERVAL
        for peer in self.peers:
            self.replicate(peer)

    def replicate(self, peer):
        previous = self.next_index[peer] - 1
        if previous < self.snapshot_index:
            self.call(peer, type="install_snapshot", term=self.term, leader_id=self.me, data=self.snapshot,
                      last_included_index=self.snapshot_index, last_included_term=self.snapshot_term)
        else:
            self.call(peer, type="append_entries", term=self.term, leader_id=self.me, prev_log_index=previous,
                      prev_log_term=self.term_at(previous), entries=self.log[previous - self.snapshot_index:],
                      leader_commit=self.commit_index)

    def on_append_entries(self, args):
        if args["term"] < self.term:
            return {"term": self.term, "success": False, "conflict_index": 0}
        if args["term"] > self.term:
            self.step_down(args["term"])
        self.role = "follower"
        self.reset_election_timer()
        previous = args["prev_log_index"]
        if previous < self.snapshot_index:
            return {"term": self.term, "success": False, "conflict_index": self.snapshot_index + 1}
        if previous > self.last_index():
            return {"term": self.term, "success": False, "conflict_index": self.last_index() + 1}
        if self.term_at(previous) != args["prev_log_term"]:
            first = previous
            while first > self.snapshot_index + 1 and self.term_at(first - 1) == self.term_at(previous):
                first -= 1
            return {"term": self.term, "success": False, "conflict_index": first}
        for index, entry in enumerate(args["entries"], previous + 1):
            if index <= self.last_index() and self.term_at(index) != entry["term"]:
                del self.log[index - self.snapshot_index - 1:]
            if index > self.last_index():
                self.log.append(entry)
        self.persist()
        if args["leader_commit"] > self.commit_index:
            self.commit_index = min(args["leader_commit"], previous + len(args["entries"]))
            self.apply()
        return {"term": self.term, "success": True, "conflict_index": 0}

    def on_append_entries_res(self, peer, args, reply):
        if reply["term"] > self.term:
            self.step_down(reply["term"])
        if self.role != "leader" or args["term"] != self.term:
            return
        if reply["success"]:
            self.match_index[peer] = max(self.match_index[peer], args["prev_log_index"] + len(args["entries"]))
            self.next_index[peer] = self.match_index[peer] + 1
            self.advance_commit_index()
        else:
            self.next_index[peer] = max(reply["conflict_index"], self.match_index[peer] + 1)

    def advance_commit_index(self):
        for index in range(self.commit_index + 1, self.last_index() + 1):
            copies = 1 + sum(self.match_index[peer] >= index for peer in self.peers)
            if copies > (len(self.peers) + 1) // 2 and self.term_at(index) == self.term:
                self.commit_index = index
        self.apply()

    def apply(self):
        while self.last_applied < self.commit_index:
            self.last_applied += 1
            entry = self.log[self.last_applied - self.snapshot_index - 1]
            term, client = self.waiting.pop(self.last_applied, (None, None))
            if term != entry["term"]:
                client = None
            self.execute(self.last_applied, entry["command"], client)

    def take_snapshot(self, data):
        self.snapshot_term = self.term_at(self.last_applied)
        self.log = self.log[self.last_applied - self.snapshot_index:]
        self.snapshot_index = self.last_applied
        self.snapshot = data
        self.persist()

    def on_install_snapshot(self, args):
        if args["term"] < self.term:
            return {"term": self.term}
        if args["term"] > self.term:
            self.step_down(args["term"])
        self.role = "follower"
        self.reset_election_timer()
        index = args["last_included_index"]
        if index <= self.last_applied:
            return {"term": self.term}
        if index <= self.last_index() and self.term_at(index) == args["last_included_term"]:
            self.log = self.log[index - self.snapshot_index:]
        else:
            self.log = []
        self.snapshot = args["data"]
        self.snapshot_index = index
        self.snapshot_term = args["last_included_term"]
        self.commit_index = index
        self.last_applied = index
        self.persist()
        self.restore()
        return {"term": self.term}

    def on_install_snapshot_res(self, peer, args, reply):
        if reply["term"] > self.term:
            self.step_down(reply["term"])
        if self.role != "leader" or args["term"] != self.term:
            return
        self.match_index[peer] = max(self.match_index[peer], args["last_included_index"])
        self.next_index[peer] = self.match_index[peer] + 1


def main():
    init, lines = json.loads(sys.stdin.readline()), queue.Queue()
    raft = Raft(init["body"], time.monotonic, lambda line: print(line, flush=True))
    raft.handle(init)
    reader = threading.Thread(target=lambda: [lines.put(line) for line in sys.stdin], daemon=True)
    reader.start()
    while reader.is_alive():
        try:
            raft.handle(json.loads(lines.get(timeout=TICK)))
        except queue.Empty:
            pass
        raft.tick()


if __name__ == "__main__":
    main()
