//! Makes a failing run small.

/// Removes items for as long as the run still fails: all of them at first, then ever shorter ranges.
pub(super) fn shrink<T: Clone>(mut items: Vec<T>, mut fails: impl FnMut(&[T]) -> bool) -> Vec<T> {
    let mut length = items.len();
    while length > 0 {
        let mut end = items.len();
        while end > 0 {
            let start = end.saturating_sub(length);
            let shorter = [&items[..start], &items[end..]].concat();
            if fails(&shorter) {
                items = shorter;
            }
            end = start;
        }
        length = if length == 1 {
            0
        } else {
            length.min(items.len()).div_ceil(2)
        };
    }
    items
}

#[test]
fn only_the_items_that_matter_are_left() {
    let fails = |items: &[u32]| items.contains(&4) && items.contains(&77);
    assert_eq!(shrink((0..100).collect(), fails), [4, 77]);
    assert!(shrink(vec![1, 2, 3], |_| true).is_empty());
}
