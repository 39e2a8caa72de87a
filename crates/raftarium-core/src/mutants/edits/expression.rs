//! A parsed rule, and its evaluation. It has no loops, and no value makes it fail.

use super::decision::Scope;
use super::parse::parse;
use super::tokens::respelled;
use super::{Inputs, Name, ParseError, RuleName, Type, Value, typed};
use crate::Index;
use alloc::borrow::ToOwned;
use alloc::boxed::Box;
use alloc::string::String;
use alloc::vec::Vec;
use core::ops::Range;

/// The text of a rule, parsed.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Expression {
    rule: RuleName,
    text: String,
    tree: Tree,
}

/// One of the conditions that the outermost `and` or `or` joins, or else the whole expression.
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Clause<'a> {
    /// The `and` or `or` before it, as it was typed. Empty for the first clause.
    pub joiner: &'a str,
    /// The clause as it was typed.
    pub text: &'a str,
    tree: &'a Tree,
    source: &'a str,
}

impl Expression {
    /// The longest text of a rule.
    pub const BYTES_MAX: usize = 400;
    /// The deepest nesting of parentheses, brackets, `not` and `-`.
    pub const DEPTH_MAX: usize = 16;

    /// Parses the stored text of a rule, whose meaning never changes. It ignores `args.`, `rf.` and `self.` before a
    /// name, so use [`from_typed`](Self::from_typed) for what a person has just typed.
    ///
    /// # Errors
    /// Returns the first mistake, with its place.
    pub fn parse(rule: RuleName, text: &str) -> Result<Self, ParseError> {
        let tree = parse(rule, text).map_err(|mistake| ParseError::new(text, mistake))?;
        let text = text.to_owned();
        Ok(Self { rule, text, tree })
    }

    /// Reads a rule that a person has typed, in our names or as a condition from their own program.
    ///
    /// The result's [`text`](Self::text) has our names. That is the text to store: [`parse`](Self::parse) gives the
    /// same expression for it. Later versions may understand more, or ask more.
    ///
    /// ```
    /// use raftarium_core::edits::{Expression, RuleName};
    ///
    /// let rule = Expression::from_typed(RuleName::NewTerm, "if msg.term > self.term:")?;
    /// assert_eq!(rule.text(), "term > currentTerm");
    /// # Ok::<(), raftarium_core::edits::ParseError>(())
    /// ```
    ///
    /// # Errors
    /// Returns a mistake, or a question about something that could mean two things, with its place in `text`.
    pub fn from_typed(rule: RuleName, text: &str) -> Result<Self, ParseError> {
        let (text, tree) = typed::read(rule, text).map_err(|mistake| ParseError::new(text, mistake))?;
        Ok(Self { rule, text, tree })
    }

    /// If the text has other names than ours, returns it with the names that [`parse`](Self::parse) took them for.
    #[must_use]
    pub fn read_as(&self) -> Option<String> {
        respelled(self.rule, &self.text).filter(|ours| *ours != self.text)
    }

    /// The rule as figure 2 has it.
    #[must_use]
    pub fn of_paper(rule: RuleName) -> Self {
        // A test shows that the paper's texts parse.
        Self::parse(rule, rule.paper_text()).unwrap_or_else(|_| Self {
            rule,
            text: String::new(),
            tree: Tree::new(Part::Constant(Value::None), 0..0),
        })
    }

    /// The rule that the text was parsed for.
    #[must_use]
    pub const fn rule(&self) -> RuleName {
        self.rule
    }

    /// The text as it was parsed, or as [`from_typed`](Self::from_typed) has translated it.
    #[must_use]
    pub fn text(&self) -> &str {
        &self.text
    }

    /// Returns `true` if the two differ at most in spelling, spaces and needless parentheses.
    #[must_use]
    pub fn is_same_as(&self, other: &Self) -> bool {
        self.tree.is_same_as(&other.tree)
    }

    /// Evaluates the expression on the values that a node had.
    #[must_use]
    pub fn evaluate(&self, inputs: &Inputs) -> Value {
        self.tree.evaluate(inputs)
    }

    pub(super) fn evaluate_in(&self, scope: &dyn Scope) -> Value {
        self.tree.evaluate(scope)
    }

    /// The clauses, from left to right.
    #[must_use]
    pub fn clauses(&self) -> Vec<Clause<'_>> {
        clauses(&self.tree, &self.text)
    }
}

fn clauses<'a>(mut tree: &'a Tree, source: &'a str) -> Vec<Clause<'a>> {
    let text_at = |span| source.get(span).unwrap_or_default();
    let clause = |joiner, tree: &'a Tree| Clause {
        joiner,
        text: text_at(tree.span.clone()),
        tree,
        source,
    };
    let (mut clauses, mut outermost) = (Vec::new(), None);
    while let Part::Binary(operator @ (Operator::And | Operator::Or), sides) = &tree.part
        && outermost.is_none_or(|outermost| outermost == operator && !tree.has_parentheses)
    {
        let [left, right] = &**sides;
        clauses.insert(0, clause(text_at(left.span.end..right.span.start).trim(), right));
        (tree, outermost) = (left, Some(operator));
    }
    clauses.insert(0, clause("", tree));
    clauses
}

impl Clause<'_> {
    /// Evaluates the clause on the values that a node had.
    #[must_use]
    pub fn evaluate(&self, inputs: &Inputs) -> Value {
        self.tree.evaluate(inputs)
    }

    /// Returns `true` if the two differ at most in spelling, spaces and needless parentheses.
    #[must_use]
    pub fn is_same_as(&self, other: &Clause<'_>) -> bool {
        self.tree.is_same_as(other.tree)
    }

    /// Returns the clause's text, in which `write` has replaced each name and each `log[…].term`. It gets their
    /// text and their value.
    #[must_use]
    pub fn with_values(&self, inputs: &Inputs, write: &dyn Fn(&str, Value) -> String) -> String {
        let text_at = |span| self.source.get(span).unwrap_or_default();
        let (mut text, mut done, mut trees) = (String::new(), self.tree.span.start, alloc::vec![self.tree]);
        while let Some(tree) = trees.pop() {
            match &tree.part {
                Part::Constant(_) => {}
                Part::Name(_) | Part::TermAt(_) => {
                    text += text_at(done..tree.span.start);
                    text += &write(text_at(tree.span.clone()), tree.evaluate(inputs));
                    done = tree.span.end;
                }
                Part::Not(operand) => trees.push(operand),
                Part::Binary(_, sides) => trees.extend(sides.iter().rev()),
            }
        }
        text + text_at(done..self.tree.span.end)
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Tree {
    pub(super) part: Part,
    /// Its place in the text, including its parentheses.
    pub(super) span: Range<usize>,
    has_parentheses: bool,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Part {
    Constant(Value),
    Name(Name),
    TermAt(Box<Tree>),
    Not(Box<Tree>),
    Binary(Operator, Box<[Tree; 2]>),
}

impl Tree {
    pub(super) const fn new(part: Part, span: Range<usize>) -> Self {
        Self {
            part,
            span,
            has_parentheses: false,
        }
    }

    pub(super) fn in_parentheses(self, span: Range<usize>) -> Self {
        Self {
            span,
            has_parentheses: true,
            ..self
        }
    }

    pub(super) const fn is_bare_comparison(&self) -> bool {
        !self.has_parentheses && matches!(self.part, Part::Binary(operator, _) if operator.is_comparison())
    }

    pub(super) fn is_minus_one(&self) -> bool {
        let constants = [0, 1].map(|number| Part::Constant(Value::Number(number)));
        matches!(&self.part, Part::Binary(Operator::Subtract, sides)
            if sides.iter().map(|side| &side.part).eq(&constants))
    }

    pub(super) const fn value_type(&self) -> Type {
        match &self.part {
            Part::Constant(Value::Bool(_)) | Part::Not(_) => Type::Bool,
            Part::Constant(Value::Node(_)) => Type::Node,
            Part::Constant(Value::Rpc(_)) => Type::Rpc,
            Part::Constant(Value::None) => Type::None,
            Part::Name(name) => name.value_type(),
            Part::Binary(operator, _) if operator.precedence() <= Operator::Equal.precedence() => Type::Bool,
            Part::Constant(Value::Number(_)) | Part::TermAt(_) | Part::Binary(..) => Type::Number,
        }
    }

    pub(super) fn is_same_as(&self, other: &Self) -> bool {
        match (&self.part, &other.part) {
            (Part::TermAt(ours), Part::TermAt(theirs)) | (Part::Not(ours), Part::Not(theirs)) => {
                ours.is_same_as(theirs)
            }
            (Part::Binary(operator, ours), Part::Binary(other, theirs)) => {
                operator == other && ours[0].is_same_as(&theirs[0]) && ours[1].is_same_as(&theirs[1])
            }
            (ours, theirs) => ours == theirs,
        }
    }

    fn evaluate(&self, scope: &dyn Scope) -> Value {
        match &self.part {
            Part::Constant(value) => *value,
            Part::Name(name) => scope.value_of(*name),
            Part::TermAt(index) => {
                let index = index.evaluate(scope).number().map(Index);
                let term = index.and_then(|index| scope.term_at(index));
                term.map_or(Value::None, Value::from)
            }
            Part::Not(operand) => Value::Bool(!operand.evaluate(scope).is_true()),
            Part::Binary(operator, sides) => {
                operator.apply(sides[0].evaluate(scope), sides[1].evaluate(scope))
            }
        }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Operator {
    Or,
    And,
    Equal,
    NotEqual,
    Less,
    AtMost,
    Greater,
    AtLeast,
    Add,
    Subtract,
    Multiply,
    Divide,
    Min,
    Max,
}

impl Operator {
    pub(super) const fn precedence(self) -> u8 {
        match self {
            Self::Or => 1,
            Self::And => 2,
            Self::Equal | Self::NotEqual | Self::Less | Self::AtMost | Self::Greater | Self::AtLeast => 3,
            Self::Add | Self::Subtract => 4,
            Self::Multiply | Self::Divide | Self::Min | Self::Max => 5,
        }
    }

    pub(super) const fn is_comparison(self) -> bool {
        self.precedence() == Self::Equal.precedence()
    }

    /// `None` if the operands need only have the same type.
    pub(super) const fn operand_type(self) -> Option<Type> {
        if matches!(self, Self::Equal | Self::NotEqual) {
            None
        } else if matches!(self, Self::Or | Self::And) {
            Some(Type::Bool)
        } else {
            Some(Type::Number)
        }
    }

    fn apply(self, left: Value, right: Value) -> Value {
        let numbers = match (left, right) {
            (Value::Number(left), Value::Number(right)) => Some((left, right)),
            _ => None,
        };
        let order = numbers.map(|(left, right)| left.cmp(&right));
        let compute = |function: fn(i64, i64) -> Option<i64>| {
            let result = numbers.and_then(|(left, right)| function(left, right));
            result.map_or(Value::None, Value::Number)
        };
        match self {
            Self::Or => Value::Bool(left.is_true() || right.is_true()),
            Self::And => Value::Bool(left.is_true() && right.is_true()),
            Self::Equal => Value::Bool(left == right),
            Self::NotEqual => Value::Bool(left != right),
            Self::Less => Value::Bool(order.is_some_and(core::cmp::Ordering::is_lt)),
            Self::AtMost => Value::Bool(order.is_some_and(core::cmp::Ordering::is_le)),
            Self::Greater => Value::Bool(order.is_some_and(core::cmp::Ordering::is_gt)),
            Self::AtLeast => Value::Bool(order.is_some_and(core::cmp::Ordering::is_ge)),
            Self::Add => compute(|left, right| Some(left.saturating_add(right))),
            Self::Subtract => compute(|left, right| Some(left.saturating_sub(right))),
            Self::Multiply => compute(|left, right| Some(left.saturating_mul(right))),
            Self::Divide => compute(i64::checked_div),
            Self::Min => compute(|left, right| Some(left.min(right))),
            Self::Max => compute(|left, right| Some(left.max(right))),
        }
    }
}
