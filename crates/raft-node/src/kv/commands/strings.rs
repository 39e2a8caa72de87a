//! Commands for parts of a value, and for values that are decimal numbers.

use crate::kv::commands::{CommandError, CommandResult, count, integer};
use crate::kv::limits::VALUE_BYTES_MAX;
use crate::kv::store::Value;
use crate::kv::{KeyValue, Now, Reply};
use bigdecimal::{BigDecimal, RoundingMode};
use std::num::FpCategory;

/// Redis has the same limits.
const FLOAT_BYTES_MAX: usize = 5 << 10;
const DECIMALS_MAX: u8 = 17;

pub(super) fn get_range(store: &KeyValue, args: &[&[u8]], _: u64) -> CommandResult {
    let (start, end) = (integer(args[1])?, integer(args[2])?);
    let value = store.get(args[0]).map_or(&[][..], Value::bytes);
    let position = |index: i64| {
        let distance = usize::try_from(index.unsigned_abs()).unwrap_or(usize::MAX);
        if index < 0 {
            value.len().saturating_sub(distance)
        } else {
            distance
        }
    };
    let range = position(start)..position(end).saturating_add(1).min(value.len());
    let part = value.get(range).filter(|_| !(start < 0 && start > end));
    store.reply_with(part.unwrap_or_default())
}

pub(super) fn set_range(store: &mut KeyValue, args: &[&[u8]], now: Now) -> CommandResult {
    let offset = usize::try_from(integer(args[1])?).map_err(|_| CommandError::InvalidOffset)?;
    let (known, end) = (store.get(args[0]), offset.saturating_add(args[2].len()));
    if args[2].is_empty() {
        return Ok(count(known.map_or(0, |value| value.bytes().len())));
    }
    if end > VALUE_BYTES_MAX {
        return Err(CommandError::ValueTooLong);
    }
    let (mut bytes, expires_ms) = known.map_or((Vec::new(), 0), |value| {
        (value.bytes().to_vec(), value.expires_ms())
    });
    bytes.resize(bytes.len().max(end), 0);
    bytes[offset..end].copy_from_slice(args[2]);
    store.set(args[0], &bytes, expires_ms, now);
    Ok(count(bytes.len()))
}

pub(super) fn add_float(store: &mut KeyValue, args: &[&[u8]], now: Now) -> CommandResult {
    let known = store.get(args[0]);
    let expires_ms = known.map_or(0, Value::expires_ms);
    let before = Float::parse(known.map_or(b"0", Value::bytes))?;
    let step = Float::parse(args[1])?;
    let sum = if now.version < 4 {
        sum_of_doubles(before.double, step.double)
    } else {
        exact_sum(before, step)
    };
    let text = sum.ok_or(CommandError::FloatOverflow)?.into_bytes();
    store.set(args[0], &text, expires_ms, now);
    Ok(Reply::Bytes(text))
}

/// Redis hides rounding errors in a `long double`, which differs between CPUs. Decimals have none to hide.
#[allow(clippy::arithmetic_side_effects, reason = "a `BigDecimal` cannot overflow")]
fn exact_sum(before: Float<'_>, step: Float<'_>) -> Option<String> {
    let sum = before.decimal()? + step.decimal()?;
    let rounded = sum.with_scale_round(DECIMALS_MAX.into(), RoundingMode::HalfEven);
    let text = rounded.normalized().to_plain_string();
    text.parse().is_ok_and(f64::is_finite).then_some(text)
}

/// The sum of command version 3, which stored logs depend on. It is rounded to as many decimals as its parts have.
fn sum_of_doubles(before: f64, step: f64) -> Option<String> {
    let decimals = |number: f64| {
        number
            .to_string()
            .split_once('.')
            .map_or(0, |(_, part)| part.len())
    };
    let decimals = decimals(before).max(decimals(step)).min(DECIMALS_MAX.into());
    let sum = format!("{:.decimals$}", before + step).parse::<f64>().ok()?;
    // Adding 0 turns -0 into 0.
    sum.is_finite().then(|| (sum + 0.0).to_string())
}

#[derive(Clone, Copy)]
struct Float<'a> {
    text: &'a str,
    double: f64,
}

impl<'a> Float<'a> {
    fn parse(bytes: &'a [u8]) -> Result<Self, CommandError> {
        let text = (bytes.len() <= FLOAT_BYTES_MAX).then(|| str::from_utf8(bytes).ok());
        let text = text.flatten().ok_or(CommandError::InvalidFloat)?;
        match text.parse::<f64>() {
            Ok(double) if !double.is_nan() => Ok(Self { text, double }),
            _ => Err(CommandError::InvalidFloat),
        }
    }

    /// Keeps to the range of a double, since a sum with `1e999999999` or `1e-999999999` would have a billion digits.
    fn decimal(self) -> Option<BigDecimal> {
        match self.double.classify() {
            FpCategory::Zero => Some(BigDecimal::from(0)),
            FpCategory::Normal | FpCategory::Subnormal => self.text.parse().ok(),
            FpCategory::Infinite | FpCategory::Nan => None,
        }
    }
}
