//! A sorted map that needs little more memory than its items. Cloning takes constant time.
//!
//! It is a B+ tree in which a change copies the nodes on its path that a clone shares. The nodes of
//! [`imbl::OrdMap`] have room for 16 items, and are about two thirds full. These are wider, and are vectors that
//! grow slot by slot. A million keys with 16-byte values take 91 bytes each, and 132 with `OrdMap`.

use crate::kv::store::hints::{HINTS_MAX, NodeIndex, SortBytes};
use equivalent::Comparable;
use std::{fmt, mem, slice};
use triomphe::Arc;

/// A node with more items or children is split.
const NODE_WIDTH_MAX: usize = HINTS_MAX;
/// A node with fewer is merged with a neighbour.
const NODE_WIDTH_MIN: usize = NODE_WIDTH_MAX / 4;
/// A node with more unused slots gives them back.
const SPARE_SLOTS_MAX: usize = 8;

pub(super) trait TreeKey: Ord + SortBytes + Clone {
    type Index: NodeIndex;
}

#[derive(Clone)]
pub(super) struct Tree<K: TreeKey, V> {
    root: Arc<Node<K, V>>,
    len: usize,
}

/// Only the root can be empty. All leaves have the same depth.
#[derive(Clone)]
struct Node<K: TreeKey, V> {
    slots: Slots<K, V>,
    /// For all items of a leaf, and for all children of a branch but the first.
    index: K::Index,
}

#[derive(Clone)]
enum Slots<K: TreeKey, V> {
    Leaf(Vec<(K, V)>),
    Branch(Vec<Child<K, V>>),
}

/// A node with a lower bound of its keys. The bounds along the left edge of the tree are never used.
type Child<K, V> = (K, Arc<Node<K, V>>);

impl<K: TreeKey, V: Clone> Default for Tree<K, V> {
    fn default() -> Self {
        Self {
            root: Arc::new(Node::new(Slots::Leaf(Vec::new()))),
            len: 0,
        }
    }
}

/// Distributes `items` over at least one node, leaving room for inserts.
fn into_nodes<T, N>(items: impl Iterator<Item = T>, node: impl Fn(Vec<T>) -> N) -> Vec<N> {
    let (mut nodes, mut rest) = (Vec::new(), Vec::new());
    for item in items {
        if rest.len() == NODE_WIDTH_MAX {
            // Enough remain for the last node.
            nodes.push(node(rest.drain(..NODE_WIDTH_MAX - NODE_WIDTH_MIN).collect()));
        }
        rest.push(item);
    }
    shrink(&mut rest);
    nodes.push(node(rest));
    nodes
}

impl<K: TreeKey, V: Clone> Tree<K, V> {
    /// Takes linear time. The keys must be strictly ascending.
    pub(super) fn from_sorted(items: impl Iterator<Item = (K, V)>) -> Self {
        let mut level = into_nodes(items, Slots::Leaf);
        let len = level.iter().map(Slots::width).sum();
        while level.len() > 1 {
            level = into_nodes(level.into_iter().map(Slots::into_child), Slots::Branch);
        }
        let root = Arc::new(Node::new(level.remove(0)));
        let tree = Self { root, len };
        debug_assert!(tree.iter().is_sorted_by(|a, b| a.0 < b.0));
        tree
    }

    pub(super) const fn len(&self) -> usize {
        self.len
    }

    pub(super) fn get(&self, key: &(impl Comparable<K> + SortBytes)) -> Option<&(K, V)> {
        let mut node = &*self.root;
        loop {
            match &node.slots {
                Slots::Branch(children) => node = &children[child_for(&node.index, children, key)].1,
                Slots::Leaf(items) => return items.get(search(&node.index, items, key).ok()?),
            }
        }
    }

    /// Returns the previous value. An equal key in the tree is kept.
    pub(super) fn insert(&mut self, key: &K, value: V) -> Option<V> {
        self.insert_or_update(key, || key.clone(), value, mem::replace)
    }

    /// Adds the key that `to_owned` returns, with `value`. If the tree has that key, calls `update` with the stored
    /// value and the new one instead, and returns its result.
    pub(super) fn insert_or_update<T>(
        &mut self,
        key: &(impl Comparable<K> + SortBytes),
        to_owned: impl FnOnce() -> K,
        value: V,
        update: impl FnOnce(&mut V, V) -> T,
    ) -> Option<T> {
        let root = Arc::make_mut(&mut self.root);
        let updated = root.insert(key, to_owned, value, update);
        if let Some(upper) = root.split_if_too_wide() {
            let lower = mem::replace(&mut root.slots, Slots::Leaf(Vec::new()));
            *root = Node::new(Slots::Branch(vec![lower.into_child(), upper]));
        }
        self.len += usize::from(updated.is_none());
        updated
    }

    pub(super) fn remove(&mut self, key: &(impl Comparable<K> + SortBytes)) -> Option<(K, V)> {
        let removed = Arc::make_mut(&mut self.root).remove(key)?;
        if let Slots::Branch(children) = &self.root.slots
            && let [(_, only)] = &children[..]
        {
            self.root = only.clone();
        }
        self.len -= 1;
        Some(removed)
    }

    pub(super) fn iter(&self) -> Iter<'_, K, V> {
        let mut iter = Iter::default();
        iter.enter(&self.root);
        iter
    }

    /// Returns the items from `first` onwards.
    pub(super) fn iter_from(&self, first: &(impl Comparable<K> + SortBytes)) -> Iter<'_, K, V> {
        let (mut iter, mut node) = (Iter::default(), &*self.root);
        loop {
            match &node.slots {
                Slots::Branch(children) => {
                    let position = child_for(&node.index, children, first);
                    iter.branches.push(children[position + 1..].iter());
                    node = &children[position].1;
                }
                Slots::Leaf(items) => {
                    let (Ok(position) | Err(position)) = search(&node.index, items, first);
                    iter.leaf = items[position..].iter();
                    return iter;
                }
            }
        }
    }
}

impl<K: TreeKey, V: Clone> Slots<K, V> {
    fn width(&self) -> usize {
        match self {
            Self::Leaf(items) => items.len(),
            Self::Branch(children) => children.len(),
        }
    }

    fn into_child(self) -> Child<K, V> {
        let bound = match &self {
            Self::Leaf(items) => &items[0].0,
            Self::Branch(children) => &children[0].0,
        };
        (bound.clone(), Arc::new(Node::new(self)))
    }

    fn index(&self) -> K::Index {
        match self {
            Self::Leaf(items) => K::Index::of_leaf(items),
            Self::Branch(children) => K::Index::of(&children[1..]),
        }
    }
}

impl<K: TreeKey, V: Clone> Node<K, V> {
    fn new(slots: Slots<K, V>) -> Self {
        let index = slots.index();
        Self { slots, index }
    }

    /// May leave this node too wide.
    fn insert<T>(
        &mut self,
        key: &(impl Comparable<K> + SortBytes),
        to_owned: impl FnOnce() -> K,
        value: V,
        update: impl FnOnce(&mut V, V) -> T,
    ) -> Option<T> {
        match &mut self.slots {
            Slots::Leaf(items) => match search(&self.index, items, key) {
                Ok(position) => Some(update(&mut items[position].1, value)),
                Err(position) => {
                    insert_at(items, position, (to_owned(), value));
                    self.index.inserted(items, position);
                    None
                }
            },
            Slots::Branch(children) => {
                let position = child_for(&self.index, children, key);
                let child = Arc::make_mut(&mut children[position].1);
                let updated = child.insert(key, to_owned, value, update);
                if let Some(upper) = child.split_if_too_wide() {
                    insert_at(children, position + 1, upper);
                    self.index.inserted(&children[1..], position);
                }
                updated
            }
        }
    }

    /// May leave this node too narrow.
    fn remove(&mut self, key: &(impl Comparable<K> + SortBytes)) -> Option<(K, V)> {
        match &mut self.slots {
            Slots::Leaf(items) => {
                let position = search(&self.index, items, key).ok()?;
                self.index.removed(position);
                Some(remove_at(items, position))
            }
            Slots::Branch(children) => {
                let position = child_for(&self.index, children, key);
                let child = Arc::make_mut(&mut children[position].1);
                let removed = child.remove(key)?;
                if child.slots.width() < NODE_WIDTH_MIN {
                    let left = position.saturating_sub(1);
                    let (_, right) = remove_at(children, left + 1);
                    self.index.removed(left);
                    let merged = Arc::make_mut(&mut children[left].1);
                    merged.append(Arc::unwrap_or_clone(right));
                    if let Some(upper) = merged.split_if_too_wide() {
                        insert_at(children, left + 1, upper);
                        self.index.inserted(&children[1..], left);
                    }
                }
                Some(removed)
            }
        }
    }

    /// May leave this node too wide.
    fn append(&mut self, right: Self) {
        match (&mut self.slots, right.slots) {
            (Slots::Leaf(items), Slots::Leaf(more)) => append(items, more),
            (Slots::Branch(children), Slots::Branch(more)) => append(children, more),
            _ => unreachable!("all leaves have the same depth"),
        }
        self.index = self.slots.index();
    }

    /// Returns the upper half.
    fn split_if_too_wide(&mut self) -> Option<Child<K, V>> {
        if self.slots.width() <= NODE_WIDTH_MAX {
            return None;
        }
        let upper = match &mut self.slots {
            Slots::Leaf(items) => Slots::Leaf(split(items)),
            Slots::Branch(children) => Slots::Branch(split(children)),
        };
        self.index = self.slots.index();
        Some(upper.into_child())
    }
}

/// Returns the position of the child to which `key` belongs.
fn child_for<K: TreeKey, V>(
    index: &K::Index,
    children: &[Child<K, V>],
    key: &(impl Comparable<K> + SortBytes),
) -> usize {
    search(index, &children[1..], key).map_or_else(|position| position, |position| position + 1)
}

/// Returns the position of `key`, or the position at which it belongs.
fn search<K: TreeKey, V>(
    index: &K::Index,
    items: &[(K, V)],
    key: &(impl Comparable<K> + SortBytes),
) -> Result<usize, usize> {
    let candidates = index.candidates(key, items);
    let start = candidates.start;
    match items[candidates].binary_search_by(|(other, _)| key.compare(other).reverse()) {
        Ok(position) => Ok(start + position),
        Err(position) => Err(start + position),
    }
}

fn insert_at<T>(items: &mut Vec<T>, position: usize, item: T) {
    // Allocators round sizes up, so most calls move nothing.
    items.reserve_exact(1);
    items.insert(position, item);
}

fn remove_at<T>(items: &mut Vec<T>, position: usize) -> T {
    let item = items.remove(position);
    if items.capacity() - items.len() > SPARE_SLOTS_MAX {
        shrink(items);
    }
    item
}

fn append<T>(items: &mut Vec<T>, more: Vec<T>) {
    items.reserve_exact(more.len());
    items.extend(more);
}

fn split<T>(items: &mut Vec<T>) -> Vec<T> {
    let upper = items.split_off(items.len() / 2);
    shrink(items);
    upper
}

/// `shrink_to_fit` is not enough: an allocator may keep a block that is half used.
fn shrink<T>(items: &mut Vec<T>) {
    let mut exact = Vec::with_capacity(items.len());
    exact.append(items);
    *items = exact;
}

/// The items of a [`Tree`], in order.
pub(super) struct Iter<'a, K: TreeKey, V> {
    /// The children that remain on each level, from the root downwards.
    branches: Vec<slice::Iter<'a, Child<K, V>>>,
    leaf: slice::Iter<'a, (K, V)>,
}

impl<K: TreeKey, V> Default for Iter<'_, K, V> {
    fn default() -> Self {
        Self {
            branches: Vec::new(),
            leaf: [].iter(),
        }
    }
}

impl<'a, K: TreeKey, V> Iter<'a, K, V> {
    fn enter(&mut self, node: &'a Node<K, V>) {
        match &node.slots {
            Slots::Leaf(items) => self.leaf = items.iter(),
            Slots::Branch(children) => self.branches.push(children.iter()),
        }
    }
}

impl<'a, K: TreeKey, V> Iterator for Iter<'a, K, V> {
    type Item = &'a (K, V);

    fn next(&mut self) -> Option<Self::Item> {
        loop {
            if let Some(item) = self.leaf.next() {
                return Some(item);
            }
            match self.branches.last_mut()?.next() {
                Some((_, node)) => self.enter(node),
                None => _ = self.branches.pop(),
            }
        }
    }
}

impl<K: TreeKey + fmt::Debug, V: Clone + fmt::Debug> fmt::Debug for Tree<K, V> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_list().entries(self.iter()).finish()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::kv::store::Interpolation;
    use crate::kv::store::hints::Hints;
    use raft::random::mix;
    use std::collections::BTreeMap;
    use std::ops::Range;

    type Model = BTreeMap<u64, u64>;

    /// Three neighbours have the same bytes.
    impl SortBytes for u64 {
        fn sort_bytes(&self) -> impl AsRef<[u8]> {
            (self / 3).to_be_bytes()
        }
    }

    impl TreeKey for u64 {
        type Index = Both;
    }

    /// Tests both kinds of index at once.
    #[derive(Clone)]
    pub(in crate::kv::store) struct Both(Hints, Interpolation);

    impl NodeIndex for Both {
        fn of<K: SortBytes, V>(items: &[(K, V)]) -> Self {
            Self(Hints::of(items), Interpolation::of(items))
        }

        fn candidates<K: SortBytes, V>(&self, key: &impl SortBytes, items: &[(K, V)]) -> Range<usize> {
            let (wide, exact) = (self.0.candidates(key, items), self.1.candidates(key, items));
            assert!(wide.start <= exact.start && exact.end <= wide.end);
            exact
        }

        fn inserted<K: SortBytes, V>(&mut self, items: &[(K, V)], position: usize) {
            self.0.inserted(items, position);
            self.1.inserted(items, position);
        }

        fn removed(&mut self, position: usize) {
            self.0.removed(position);
            self.1.removed(position);
        }
    }

    /// Checks the widths and spare slots of all nodes, and returns the depth.
    fn depth(node: &Node<u64, u64>, width_min: usize) -> usize {
        assert!((width_min..=NODE_WIDTH_MAX).contains(&node.slots.width()));
        let (capacity, below) = match &node.slots {
            Slots::Leaf(items) => (items.capacity(), 0),
            Slots::Branch(children) => {
                let depths: Vec<_> = children
                    .iter()
                    .map(|(_, child)| depth(child, NODE_WIDTH_MIN))
                    .collect();
                assert!(depths.len() > 1 && depths.iter().all(|depth| *depth == depths[0]));
                (children.capacity(), depths[0])
            }
        };
        assert!(capacity - node.slots.width() <= SPARE_SLOTS_MAX);
        below + 1
    }

    /// Returns the depth.
    fn assert_same(tree: &Tree<u64, u64>, model: &Model) -> usize {
        assert_eq!(tree.len(), model.len());
        assert!(tree.iter().copied().eq(model.clone()));
        depth(&tree.root, 0)
    }

    #[test]
    fn tree_and_its_clones_match_a_model_while_it_grows_and_empties() {
        const KEY_COUNT: u64 = 20_000;
        // Random keys, then ascending ones, then descending ones.
        let orders: [fn(u64) -> u64; 3] = [|step| mix(1, step), |step| step, |step| u64::MAX - step];
        for (seed, order) in (0..).zip(orders) {
            let (mut tree, mut model, mut clones) = (Tree::default(), Model::new(), Vec::new());
            for step in 0..4 * KEY_COUNT {
                let (key, other) = (order(step) % KEY_COUNT, mix(seed + 10, step) % KEY_COUNT);
                let insert_percent = [90, 50, 10, 0][usize::try_from(step / KEY_COUNT).unwrap()];
                if mix(seed + 20, step) % 100 < insert_percent {
                    assert_eq!(tree.insert(&key, step), model.insert(key, step));
                } else {
                    assert_eq!(tree.remove(&key), model.remove_entry(&key));
                }
                assert_eq!(tree.get(&other).map(|(_, value)| value), model.get(&other));
                let found = tree.iter_from(&other).map(|(key, value)| (key, value));
                assert!(found.take(3).eq(model.range(other..).take(3)));
                if step % 2_500 == 0 {
                    clones.push((tree.clone(), model.clone()));
                }
            }
            for item in model {
                assert_eq!(tree.remove(&item.0), Some(item));
            }
            assert_eq!(assert_same(&tree, &Model::new()), 1);
            let depths = clones.iter().map(|(tree, model)| assert_same(tree, model));
            assert_eq!(depths.max(), Some(3));
        }
    }

    #[test]
    fn tree_from_sorted_items_matches_a_model_at_any_size() {
        for count in (0..200).chain([3_072, 3_088, 3_089, 5_000]) {
            let model: Model = (0..count).map(|key| (key, mix(0, key))).collect();
            let tree = Tree::from_sorted(model.clone().into_iter());
            assert_same(&tree, &model);
            assert!(model.into_iter().all(|item| tree.get(&item.0) == Some(&item)));
        }
    }
}
