//! Finds the parts of a translated rule that may not mean what their author meant.

use super::super::expression::{Operator, Part, Tree};
use super::super::parse::Parsed;
use super::super::{Name, Problem, RuleName};
use super::aliases::pair;
use super::translation::Translation;

/// Returns the first doubt, with its place in the translated text.
pub(super) fn check(rule: RuleName, tree: &Tree, translation: &Translation<'_>) -> Parsed<()> {
    match &tree.part {
        Part::Constant(_) | Part::Name(_) => {}
        Part::TermAt(inner) | Part::Not(inner) => check(rule, inner, translation)?,
        Part::Binary(_, sides) => {
            check(rule, &sides[0], translation)?;
            check(rule, &sides[1], translation)?;
        }
    }
    // Who writes a part in our names has accepted our conventions.
    let convention = convention(&tree.part).filter(|_| translation.has_changed(&tree.span));
    match same_sides(rule, &tree.part).or(convention) {
        Some(problem) => Err((problem, tree.span.clone())),
        None => Ok(()),
    }
}

fn same_sides(rule: RuleName, part: &Part) -> Option<Problem> {
    let Part::Binary(operator, sides) = part else {
        return None;
    };
    let compares = operator.is_comparison() || matches!(operator, Operator::Min | Operator::Max);
    let choices = match sides[0].part {
        Part::Name(name) => pair(rule, name),
        Part::TermAt(_) => &[],
        Part::Constant(_) | Part::Not(_) | Part::Binary(..) => return None,
    };
    (compares && sides[0].is_same_as(&sides[1])).then_some(Problem::SameSides(choices))
}

/// Recognises what is wrong by our conventions, but right in a program that has others.
fn convention(part: &Part) -> Option<Problem> {
    use Operator::{Add, AtLeast, AtMost, Divide, Equal, Subtract};
    let is_count = |tree: &Tree| matches!(tree.part, Part::Name(Name::Votes | Name::Copies | Name::Nodes));
    let is_share = |tree: &Tree| matches!(tree.part, Part::Binary(Divide, _));
    if let Part::TermAt(index) = part {
        return matches!(index.part, Part::Binary(Add | Subtract, _)).then_some(Problem::LogStart);
    }
    let Part::Binary(operator, sides) = part else {
        return None;
    };
    let [left, right] = &**sides;
    if operator.is_comparison()
        && matches!(&right.part, Part::Binary(Divide, sides) if sides[0].part == Part::Name(Name::N))
    {
        return Some(Problem::Ambiguous(&["copies > nodes / 2", "copies > N / 2"]));
    }
    // `votes + 1 > n / 2` and `votes >= n / 2` are right if the node's own vote is not counted.
    let depends_on_count = *operator == Add && (is_count(left) || is_count(right))
        || matches!(operator, AtLeast | Equal) && is_count(left) && is_share(right)
        || *operator == AtMost && is_share(left) && is_count(right);
    depends_on_count.then_some(Problem::OwnCount)
}
