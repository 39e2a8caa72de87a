//! Commands for parts of a value, and for values that are decimal numbers.

use crate::kv::commands::{CommandError, CommandResult, count, integer};
use crate::kv::limits::VALUE_BYTES_MAX;
use crate::kv::store::Value;
use crate::kv::{KeyValue, Now, Reply};

/// Redis has the same limits.
const FLOAT_BYTES_MAX: usize = 5 << 10;
const DECIMALS_MAX: usize = 17;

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

/// Redis hides rounding errors in a `long double`, which differs between CPUs. Here the sum is rounded to as many
/// decimals as its parts have, so that 0.1 and 0.2 give 0.3 on every node.
pub(super) fn add_float(store: &mut KeyValue, args: &[&[u8]], now: Now) -> CommandResult {
    let known = store.get(args[0]);
    let (before, expires_ms) = known.map_or(Ok((0.0, 0)), |value| {
        Ok((float(value.bytes())?, value.expires_ms()))
    })?;
    let step = float(args[1])?;
    let decimals = |number: f64| {
        number
            .to_string()
            .split_once('.')
            .map_or(0, |(_, part)| part.len())
    };
    let decimals = decimals(before).max(decimals(step)).min(DECIMALS_MAX);
    let sum = format!("{:.decimals$}", before + step).parse::<f64>().ok();
    let sum = sum
        .filter(|sum| sum.is_finite())
        .ok_or(CommandError::FloatOverflow)?;
    // Adding 0 turns -0 into 0.
    let text = (sum + 0.0).to_string().into_bytes();
    store.set(args[0], &text, expires_ms, now);
    Ok(Reply::Bytes(text))
}

fn float(bytes: &[u8]) -> Result<f64, CommandError> {
    let text = (bytes.len() <= FLOAT_BYTES_MAX).then(|| str::from_utf8(bytes).ok());
    let number = text.flatten().and_then(|text| text.parse::<f64>().ok());
    number
        .filter(|number| !number.is_nan())
        .ok_or(CommandError::InvalidFloat)
}
