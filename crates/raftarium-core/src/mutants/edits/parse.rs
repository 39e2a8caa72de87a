//! Parses the tokens of a rule into a tree, and checks its types.

use super::expression::{Expression, Operator, Part, Tree};
use super::tokens::{Spanned, Token, split};
use super::{Name, Problem, RuleName, Type, Value};
use alloc::boxed::Box;
use core::ops::Range;

/// A mistake comes with its place in the text.
pub(super) type Parsed<T> = Result<T, (Problem, Range<usize>)>;

pub(super) fn check_length(text: &str) -> Parsed<()> {
    if text.len() > Expression::BYTES_MAX {
        return Err((Problem::TooLong, text.len()..text.len()));
    }
    Ok(())
}

pub(super) fn parse(rule: RuleName, text: &str) -> Parsed<Tree> {
    check_length(text)?;
    let tokens = split(rule, text)?;
    let mut parser = Parser {
        rest: &tokens,
        end_of_last: 0,
        depth: 0,
    };
    let tree = parser.binary(0)?;
    match parser.peek() {
        (Token::End, _) => require(tree, rule.result_type()),
        (_, span) => Err((Problem::OperatorExpected, span)),
    }
}

struct Parser<'a> {
    rest: &'a [Spanned],
    end_of_last: usize,
    depth: usize,
}

impl Parser<'_> {
    fn peek(&self) -> Spanned {
        let end = (Token::End, self.end_of_last..self.end_of_last);
        self.rest.first().cloned().unwrap_or(end)
    }

    fn next(&mut self) -> Spanned {
        let next = self.peek();
        (self.rest, self.end_of_last) = (self.rest.get(1..).unwrap_or_default(), next.1.end);
        next
    }

    fn expect(&mut self, token: Token, text: &'static str) -> Parsed<()> {
        match self.next() {
            (next, _) if next == token => Ok(()),
            (_, span) => Err((Problem::Expected(text), span)),
        }
    }

    /// Parses operands that are joined by operators of at least this precedence.
    fn binary(&mut self, precedence: u8) -> Parsed<Tree> {
        let mut left = self.operand()?;
        while let (Token::Operator(mut operator), span) = self.peek()
            && operator.precedence() >= precedence
        {
            if operator.is_comparison() && left.is_bare_comparison() {
                return Err((Problem::OperatorExpected, span));
            }
            self.next();
            // Python's `is not`.
            if operator == Operator::Equal && self.peek().0 == Token::Not {
                self.next();
                operator = Operator::NotEqual;
            }
            let right = self.binary(operator.precedence() + 1)?;
            let span = left.span.start..right.span.end;
            left = combine(operator, left, right, span)?;
        }
        Ok(left)
    }

    fn nested(&mut self, precedence: u8) -> Parsed<Tree> {
        if self.depth == Expression::DEPTH_MAX {
            return Err((Problem::TooDeep, self.peek().1));
        }
        self.depth += 1;
        let tree = self.binary(precedence);
        self.depth -= 1;
        tree
    }

    fn operand(&mut self) -> Parsed<Tree> {
        let (token, span) = self.next();
        let part = match token {
            Token::Constant(value) => Part::Constant(value),
            Token::Name(name) => Part::Name(name),
            Token::Not => {
                let operand = self.nested(Operator::Equal.precedence())?;
                Part::Not(Box::new(require(operand, Type::Bool)?))
            }
            Token::Operator(Operator::Subtract) => {
                let zero = Tree::new(Part::Constant(Value::Number(0)), span.start..span.start);
                let operand = self.nested(u8::MAX)?;
                return combine(Operator::Subtract, zero, operand, span.start..self.end_of_last);
            }
            Token::Sign('(') => {
                let inner = self.nested(0)?;
                self.expect(Token::Sign(')'), ")")?;
                return Ok(inner.in_parentheses(span.start..self.end_of_last));
            }
            Token::Log => {
                self.expect(Token::Sign('['), "[")?;
                let index = require(self.nested(0)?, Type::Number)?;
                self.expect(Token::Sign(']'), "]")?;
                self.expect(Token::TermField, ".term")?;
                Part::TermAt(Box::new(index))
            }
            Token::Function(operator) => {
                self.expect(Token::Sign('('), "(")?;
                let left = self.nested(0)?;
                self.expect(Token::Sign(','), ",")?;
                let right = self.nested(0)?;
                self.expect(Token::Sign(')'), ")")?;
                return combine(operator, left, right, span.start..self.end_of_last);
            }
            Token::Operator(_) | Token::TermField | Token::Sign(_) | Token::End => {
                return Err((Problem::ValueExpected, span));
            }
        };
        Ok(Tree::new(part, span.start..self.end_of_last))
    }
}

fn require(tree: Tree, needed: Type) -> Parsed<Tree> {
    match tree.value_type() {
        found if found == needed => Ok(tree),
        found => Err((Problem::WrongType { found, needed }, tree.span)),
    }
}

fn combine(operator: Operator, left: Tree, mut right: Tree, span: Range<usize>) -> Parsed<Tree> {
    // Programs in Go write `votedFor == -1`.
    if matches!(left.part, Part::Name(Name::VotedFor)) && right.is_minus_one() {
        right.part = Part::Constant(Value::None);
    }
    let may_be_none = |tree: &Tree| matches!(tree.value_type(), Type::Number | Type::Node | Type::None);
    let has_none = [&left, &right].iter().any(|tree| tree.value_type() == Type::None);
    let sides = match operator.operand_type() {
        Some(needed) => [require(left, needed)?, require(right, needed)?],
        None if has_none && may_be_none(&left) && may_be_none(&right) => [left, right],
        None => {
            let right = require(right, left.value_type())?;
            [left, right]
        }
    };
    Ok(Tree::new(Part::Binary(operator, Box::new(sides)), span))
}
