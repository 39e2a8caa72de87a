//! Reads MessagePack in the form in which [`encode`](super::encode) writes it: structs are maps, and variants
//! are named.
//!
//! Libraries accept other forms too, and have code for each form and each type. For the state of a node, `rmp-serde` would add
//! 149 KB to the page's compressed program, 131 KB behind `erased-serde`, and `rmpv` 53 KB or 3.5 %.

use serde::de::value::BorrowedStrDeserializer;
use serde::de::{
    self, DeserializeSeed, Deserializer, EnumAccess, MapAccess, SeqAccess, VariantAccess, Visitor,
};
use serde::forward_to_deserialize_any;
use std::fmt;

#[derive(Debug)]
pub(super) struct Error(String);

impl fmt::Display for Error {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

impl std::error::Error for Error {}

impl de::Error for Error {
    fn custom<T: fmt::Display>(text: T) -> Self {
        Self(text.to_string())
    }
}

fn expected_error(expected: &str) -> Error {
    Error(format!("expected {expected}"))
}

pub(super) struct Reader<'de> {
    rest: &'de [u8],
}

/// A simple value, or the header of a list or a map.
#[derive(Clone, Copy)]
enum Token<'de> {
    Nil,
    Bool(bool),
    Unsigned(u64),
    /// A negative number.
    Signed(i64),
    Text(&'de str),
    Bytes(&'de [u8]),
    /// The header of a list, with the number of values that follow.
    List(usize),
    /// The header of a map, with the number of key-value pairs that follow.
    Map(usize),
}

impl<'de> Reader<'de> {
    pub(super) const fn new(bytes: &'de [u8]) -> Self {
        Self { rest: bytes }
    }

    fn take(&mut self, length: usize) -> Result<&'de [u8], Error> {
        self.rest
            .split_off(..length)
            .ok_or_else(|| expected_error("more bytes"))
    }

    /// Reads a big-endian number that is `bytes` bytes long.
    fn number(&mut self, bytes: usize) -> Result<u64, Error> {
        let bytes = self.take(bytes)?;
        Ok(bytes
            .iter()
            .fold(0, |number, byte| number << 8 | u64::from(*byte)))
    }

    fn length(&mut self, bytes: usize) -> Result<usize, Error> {
        usize::try_from(self.number(bytes)?).map_err(|_| expected_error("a shorter value"))
    }

    fn text(&mut self, length: usize) -> Result<Token<'de>, Error> {
        let text = std::str::from_utf8(self.take(length)?);
        text.map(Token::Text).map_err(|_| expected_error("UTF-8"))
    }

    fn signed(&mut self, bytes: usize) -> Result<Token<'de>, Error> {
        let unused = 64 - 8 * u32::try_from(bytes).unwrap_or(8);
        let number = (self.number(bytes)? << unused).cast_signed() >> unused;
        Ok(u64::try_from(number).map_or(Token::Signed(number), Token::Unsigned))
    }

    #[inline(never)]
    fn next_token(&mut self) -> Result<Token<'de>, Error> {
        let kind = *self
            .rest
            .split_off_first()
            .ok_or_else(|| expected_error("more bytes"))?;
        let low = |mask: u8| usize::from(kind & mask);
        Ok(match kind {
            0x00..=0x7f => Token::Unsigned(u64::from(kind)),
            0x80..=0x8f => Token::Map(low(0x0f)),
            0x90..=0x9f => Token::List(low(0x0f)),
            0xa0..=0xbf => self.text(low(0x1f))?,
            0xc0 => Token::Nil,
            0xc2 | 0xc3 => Token::Bool(kind == 0xc3),
            0xc4..=0xc6 => {
                let length = self.length(1 << (kind - 0xc4))?;
                Token::Bytes(self.take(length)?)
            }
            0xcc..=0xcf => Token::Unsigned(self.number(1 << (kind - 0xcc))?),
            0xd0..=0xd3 => self.signed(1 << (kind - 0xd0))?,
            0xd9..=0xdb => {
                let length = self.length(1 << (kind - 0xd9))?;
                self.text(length)?
            }
            0xdc | 0xdd => Token::List(self.length(2 << (kind - 0xdc))?),
            0xde | 0xdf => Token::Map(self.length(2 << (kind - 0xde))?),
            0xe0..=0xff => Token::Signed(i64::from(kind.cast_signed())),
            _ => return Err(expected_error("a known kind of value")),
        })
    }

    /// Skips the next value. If it is a list or a map, skips its contents as well.
    fn skip(&mut self) -> Result<(), Error> {
        let mut left = 1_usize;
        while left > 0 {
            left -= 1;
            let inside = match self.next_token()? {
                Token::List(count) => count,
                Token::Map(count) => count.saturating_mul(2),
                _ => 0,
            };
            left = left.saturating_add(inside);
        }
        Ok(())
    }

    fn unsigned(&mut self) -> Result<u64, Error> {
        match self.next_token()? {
            Token::Unsigned(number) => Ok(number),
            _ => Err(expected_error("a number")),
        }
    }

    fn any_signed(&mut self) -> Result<i64, Error> {
        match self.next_token()? {
            Token::Signed(number) => Ok(number),
            Token::Unsigned(number) => i64::try_from(number).map_err(|_| expected_error("a smaller number")),
            _ => Err(expected_error("a number")),
        }
    }

    fn bool(&mut self) -> Result<bool, Error> {
        match self.next_token()? {
            Token::Bool(is_true) => Ok(is_true),
            _ => Err(expected_error("true or false")),
        }
    }

    fn string(&mut self) -> Result<&'de str, Error> {
        match self.next_token()? {
            Token::Text(text) => Ok(text),
            _ => Err(expected_error("a text")),
        }
    }

    fn bytes(&mut self) -> Result<&'de [u8], Error> {
        match self.next_token()? {
            Token::Bytes(bytes) => Ok(bytes),
            Token::Text(text) => Ok(text.as_bytes()),
            _ => Err(expected_error("bytes")),
        }
    }

    /// Reads a 128-bit number. MessagePack has no such type, so the number is stored as 16 bytes.
    fn large(&mut self) -> Result<u128, Error> {
        let bytes = self.bytes()?.try_into().map_err(|_| expected_error("16 bytes"))?;
        Ok(u128::from_be_bytes(bytes))
    }

    fn list(&mut self) -> Result<usize, Error> {
        match self.next_token()? {
            Token::List(count) => Ok(count),
            _ => Err(expected_error("a list")),
        }
    }

    fn map(&mut self) -> Result<usize, Error> {
        match self.next_token()? {
            Token::Map(count) => Ok(count),
            _ => Err(expected_error("a map")),
        }
    }

    /// Reads the name of an enum variant. The flag is `true` if the variant has a value, which follows.
    fn variant(&mut self) -> Result<(&'de str, bool), Error> {
        match self.next_token()? {
            Token::Text(name) => Ok((name, false)),
            Token::Map(1) => Ok((self.string()?, true)),
            _ => Err(expected_error("a variant")),
        }
    }
}

macro_rules! read {
    ($($method:ident => $visit:ident($read:ident),)*) => {
        $(fn $method<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
            visitor.$visit(self.$read()?)
        })*
    };
}

impl<'de> Deserializer<'de> for &mut Reader<'de> {
    type Error = Error;

    read! {
        deserialize_bool => visit_bool(bool),
        deserialize_u8 => visit_u64(unsigned),
        deserialize_u16 => visit_u64(unsigned),
        deserialize_u32 => visit_u64(unsigned),
        deserialize_u64 => visit_u64(unsigned),
        deserialize_u128 => visit_u128(large),
        deserialize_i8 => visit_i64(any_signed),
        deserialize_i16 => visit_i64(any_signed),
        deserialize_i32 => visit_i64(any_signed),
        deserialize_i64 => visit_i64(any_signed),
        deserialize_str => visit_borrowed_str(string),
        deserialize_string => visit_borrowed_str(string),
        deserialize_identifier => visit_borrowed_str(string),
        deserialize_bytes => visit_borrowed_bytes(bytes),
        deserialize_byte_buf => visit_borrowed_bytes(bytes),
    }

    fn deserialize_any<V: Visitor<'de>>(self, _: V) -> Result<V::Value, Error> {
        Err(expected_error("a type that says what it is"))
    }

    forward_to_deserialize_any! { f32 f64 char }

    fn deserialize_option<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        if self.rest.first() == Some(&0xc0) {
            self.skip()?;
            return visitor.visit_none();
        }
        visitor.visit_some(self)
    }

    fn deserialize_unit<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        self.skip()?;
        visitor.visit_unit()
    }

    fn deserialize_unit_struct<V: Visitor<'de>>(
        self,
        _: &'static str,
        visitor: V,
    ) -> Result<V::Value, Error> {
        self.deserialize_unit(visitor)
    }

    fn deserialize_ignored_any<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        self.deserialize_unit(visitor)
    }

    fn deserialize_newtype_struct<V: Visitor<'de>>(
        self,
        _: &'static str,
        visitor: V,
    ) -> Result<V::Value, Error> {
        visitor.visit_newtype_struct(self)
    }

    fn deserialize_seq<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        let left = self.list()?;
        visitor.visit_seq(Items { reader: self, left })
    }

    fn deserialize_tuple<V: Visitor<'de>>(self, _: usize, visitor: V) -> Result<V::Value, Error> {
        self.deserialize_seq(visitor)
    }

    fn deserialize_tuple_struct<V: Visitor<'de>>(
        self,
        _: &'static str,
        _: usize,
        visitor: V,
    ) -> Result<V::Value, Error> {
        self.deserialize_seq(visitor)
    }

    fn deserialize_map<V: Visitor<'de>>(self, visitor: V) -> Result<V::Value, Error> {
        let left = self.map()?;
        visitor.visit_map(Items { reader: self, left })
    }

    fn deserialize_struct<V: Visitor<'de>>(
        self,
        _: &'static str,
        _: &'static [&'static str],
        visitor: V,
    ) -> Result<V::Value, Error> {
        self.deserialize_map(visitor)
    }

    fn deserialize_enum<V: Visitor<'de>>(
        self,
        _: &'static str,
        _: &'static [&'static str],
        visitor: V,
    ) -> Result<V::Value, Error> {
        let (name, has_value) = self.variant()?;
        visitor.visit_enum(Variant {
            reader: self,
            name,
            has_value,
        })
    }

    fn is_human_readable(&self) -> bool {
        false
    }
}

/// The values of a list or a map that have not been read yet.
struct Items<'a, 'de> {
    reader: &'a mut Reader<'de>,
    left: usize,
}

impl Items<'_, '_> {
    fn has_next(&mut self) -> bool {
        let has_next = self.left > 0;
        self.left -= usize::from(has_next);
        has_next
    }
}

impl<'de> SeqAccess<'de> for Items<'_, 'de> {
    type Error = Error;

    fn next_element_seed<T: DeserializeSeed<'de>>(&mut self, seed: T) -> Result<Option<T::Value>, Error> {
        if !self.has_next() {
            return Ok(None);
        }
        seed.deserialize(&mut *self.reader).map(Some)
    }

    fn size_hint(&self) -> Option<usize> {
        Some(self.left)
    }
}

impl<'de> MapAccess<'de> for Items<'_, 'de> {
    type Error = Error;

    fn next_key_seed<K: DeserializeSeed<'de>>(&mut self, seed: K) -> Result<Option<K::Value>, Error> {
        self.next_element_seed(seed)
    }

    fn next_value_seed<V: DeserializeSeed<'de>>(&mut self, seed: V) -> Result<V::Value, Error> {
        seed.deserialize(&mut *self.reader)
    }
}

struct Variant<'a, 'de> {
    reader: &'a mut Reader<'de>,
    name: &'de str,
    has_value: bool,
}

impl<'de> EnumAccess<'de> for Variant<'_, 'de> {
    type Error = Error;
    type Variant = Self;

    fn variant_seed<V: DeserializeSeed<'de>>(self, seed: V) -> Result<(V::Value, Self), Error> {
        let name = seed.deserialize(BorrowedStrDeserializer::<Error>::new(self.name))?;
        Ok((name, self))
    }
}

impl<'de> VariantAccess<'de> for Variant<'_, 'de> {
    type Error = Error;

    fn unit_variant(self) -> Result<(), Error> {
        if self.has_value {
            self.reader.skip()
        } else {
            Ok(())
        }
    }

    fn newtype_variant_seed<T: DeserializeSeed<'de>>(self, seed: T) -> Result<T::Value, Error> {
        seed.deserialize(self.reader)
    }

    fn tuple_variant<V: Visitor<'de>>(self, _: usize, visitor: V) -> Result<V::Value, Error> {
        self.reader.deserialize_seq(visitor)
    }

    fn struct_variant<V: Visitor<'de>>(
        self,
        _: &'static [&'static str],
        visitor: V,
    ) -> Result<V::Value, Error> {
        self.reader.deserialize_map(visitor)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde::{Deserialize, Serialize};
    use std::collections::BTreeMap;

    #[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
    enum Shape {
        Point,
        Circle(u32),
        Line(i64, i64),
        Text { size: u8, says: String },
    }

    #[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
    struct Picture {
        #[serde(default)]
        large: u128,
        #[serde(default)]
        shapes: Vec<Shape>,
        #[serde(default)]
        named: BTreeMap<u64, Option<(bool, i32)>>,
        #[serde(default, with = "serde_bytes")]
        bytes: Vec<u8>,
    }

    fn read<'de, T: Deserialize<'de>>(bytes: &'de [u8]) -> Result<T, Error> {
        T::deserialize(&mut Reader::new(bytes))
    }

    fn picture() -> Picture {
        let text = |length: usize| Shape::Text {
            size: 200,
            says: "ä".repeat(length),
        };
        Picture {
            large: u128::MAX - 7,
            shapes: vec![
                Shape::Point,
                Shape::Circle(u32::MAX),
                Shape::Line(i64::MIN, -1),
                Shape::Line(-129, -40_000),
                Shape::Line(i64::MAX, 300),
                text(3),
                text(100),
                text(1_000),
                text(40_000),
            ],
            named: [
                (0, None),
                (127, Some((true, -33))),
                (u64::MAX, Some((false, 70_000))),
            ]
            .into(),
            bytes: vec![7; 300],
        }
    }

    #[test]
    fn every_kind_of_value_is_the_same_after_writing_and_reading() {
        let bytes = super::super::encode(&picture());
        assert_eq!(read::<Picture>(&bytes).unwrap(), picture());
        let many: Vec<u64> = (0..70_000).map(|number| number * 65_537).collect();
        assert_eq!(read::<Vec<u64>>(&super::super::encode(&many)).unwrap(), many);
    }

    #[test]
    fn unknown_fields_are_skipped_and_missing_fields_get_defaults() {
        let later = BTreeMap::from([("added", picture().shapes)]);
        let bytes = super::super::encode(&later);
        assert_eq!(read::<Picture>(&bytes).unwrap(), Picture::default());
    }

    #[test]
    fn decoding_damaged_data_returns_an_error() {
        let bytes = super::super::encode(&picture());
        for end in (0..bytes.len()).step_by(97) {
            assert!(read::<Picture>(&bytes[..end]).is_err(), "{end} bytes");
        }
        // The header of a list with four billion values, but no values after it.
        assert!(read::<Vec<u64>>(&[0xdd, 0xff, 0xff, 0xff, 0xff]).is_err());
        assert!(read::<Picture>(&[0xc1]).is_err());
    }
}
