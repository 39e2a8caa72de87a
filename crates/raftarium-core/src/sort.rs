//! Sorting of short lists.

/// Sorts a short list by a key. Equal items keep their order. The standard library's sort would add 4 KB to a
/// WebAssembly program for each type of item.
pub fn sort_few<T, K: Ord>(items: &mut [T], key: impl Fn(&T) -> K) {
    for end in 1..items.len() {
        let mut position = end;
        while let Some(before) = position.checked_sub(1)
            && key(&items[position]) < key(&items[before])
        {
            items.swap(position, before);
            position = before;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn sort_keeps_the_order_of_equal_items() {
        let mut items = [(3, 'a'), (1, 'b'), (3, 'c'), (2, 'd'), (1, 'e')];
        sort_few(&mut items, |(number, _)| *number);
        assert_eq!(items, [(1, 'b'), (1, 'e'), (2, 'd'), (3, 'a'), (3, 'c')]);
        sort_few(&mut items[..0], |(number, _)| *number);
    }
}
