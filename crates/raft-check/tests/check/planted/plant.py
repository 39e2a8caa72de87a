"""Plants one bug in raft.py. Without arguments, lists the bugs; with the name of one, prints that program."""

import ast
import collections
import pathlib
import sys

SOURCE = (pathlib.Path(__file__).parent / "raft.py").read_text()
NEAR_MISSES = {
    ast.Lt: [ast.LtE], ast.LtE: [ast.Lt], ast.Gt: [ast.GtE, ast.NotEq], ast.GtE: [ast.Gt, ast.Eq],
    ast.Eq: [ast.LtE, ast.GtE], ast.NotEq: [ast.Lt, ast.Gt],
}
# Values that are easily taken for one another.
MIX_UPS = {
    "entry['term']": ["args['term']"],
    "args['prev_log_index'] + len(args['entries'])": ["self.last_index()"],
    "previous + len(args['entries'])": ["self.last_index()"],
    "args['last_included_index']": ["self.last_index()", "self.snapshot_index"],
    "args['last_included_term']": ["args['term']"],
    "self.term_at(self.last_index())": ["self.term"],
    "self.term_at(self.last_applied)": ["self.term"],
    "self.term_at(previous)": ["self.term"],
    "self.term_at(index)": ["self.term_at(self.last_index())"],
    "self.last_index()": ["len(self.log)"],
    "self.commit_index": ["self.last_index()"],
}


def replacements(node):
    if isinstance(node, (ast.Assign, ast.AugAssign, ast.Expr, ast.Delete, ast.If)):
        yield ast.Pass()
    elif isinstance(node, ast.Compare) and "role" not in ast.unparse(node) and "now" not in ast.unparse(node):
        for operator in NEAR_MISSES.get(type(node.ops[0]), []):
            yield ast.Compare(node.left, [operator()], node.comparators)
    elif isinstance(node, ast.BoolOp):
        for dropped in node.values:
            rest = [value for value in node.values if value is not dropped]
            yield ast.BoolOp(node.op, rest) if len(rest) > 1 else rest[0]
    elif isinstance(node, ast.BinOp) and ast.unparse(node.right) in ("1", "self.snapshot_index"):
        yield node.left
    elif isinstance(node, ast.Call) and ast.unparse(node.func) in ("min", "max"):
        yield from node.args
    elif isinstance(node, ast.Constant) and isinstance(node.value, bool):
        yield ast.Constant(not node.value)
    if isinstance(node, ast.expr) and not isinstance(getattr(node, "ctx", None), ast.Store):
        yield from (ast.parse(text, mode="eval").body for text in MIX_UPS.get(ast.unparse(node), []))


def bugs(tree):
    """Yields the name of each bug, the node that it changes, and the replacement."""
    raft = next(node for node in tree.body if getattr(node, "name", "") == "Raft")
    seen = collections.Counter()
    for method in raft.body:
        nodes = [node for node in ast.walk(method) if hasattr(node, "lineno")]
        for node in sorted(nodes, key=lambda node: (node.lineno, node.col_offset)):
            for new in replacements(node):
                old = ast.unparse(node).splitlines()[0][:90]
                if old == "entry['term']" and method.name == "apply":
                    continue
                change = f"drop {old}" if isinstance(new, ast.Pass) else f"{old} -> {ast.unparse(new)}"
                name = f"{method.name}: {change}"
                seen[name] += 1
                yield (name if seen[name] == 1 else f"{name} ({seen[name]})"), node, new


def plant(name):
    """Returns the source with this bug, or as it is for an empty name."""
    tree = ast.parse(SOURCE)
    if name:
        old, new = next((old, new) for known, old, new in bugs(tree) if known == name)

        class Replace(ast.NodeTransformer):
            def visit(self, node):
                return new if node is old else self.generic_visit(node)

        tree = Replace().visit(tree)
    return ast.unparse(tree)


if __name__ == "__main__":
    print(plant(sys.argv[1]) if sys.argv[1:] else "\n".join(name for name, _, _ in bugs(ast.parse(SOURCE))))
