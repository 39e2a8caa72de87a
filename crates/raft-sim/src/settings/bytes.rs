//! Binary encoding of settings as rows of numbers. Values that equal those in `SLOT_DEFAULTS` are left out.
//! `SLOT_DEFAULTS` contains the defaults of the first version, and must stay the same if a default changes.

use super::{
    ClientSettings, ClockSettings, DiskSettings, HostRules, Limits, LinkSettings, ReadSettings, Settings,
    SnapshotSettings, Timing,
};
use crate::encoding::{PackError, Packer, Slot, Unpacker};
use raft::{Micros, Rule, RuleSet, Rules};

#[rustfmt::skip]
/// Values of the numbers in [`slots`] that a link leaves out. For a new number, choose the value with which
/// older links behave as before.
const SLOT_DEFAULTS: [u64; 30] = [
    5, 150_000, 300_000, 50_000, 1, 1, // nodes, timeouts, heartbeat, pre-vote, check-quorum
    20_000, 4_000, 0, 0, // link
    2_000, 500, // disk
    20_000, 1_000_000, 1, // client
    0, // all stopped at start
    0, 8, 256, // snapshots
    0, 15_000, // reads
    67_108_864, 64, 1_048_576, 16_777_216, 100, 1_000_000, 0, 1_024, // limits
    0, // forward proposals
];

/// The settings as a row of numbers. Add a new number at the end, and its value at the end of `SLOT_DEFAULTS`.
fn slots(settings: &mut Settings) -> [Slot<'_>; SLOT_DEFAULTS.len()] {
    let Settings {
        nodes,
        election_timeout_min,
        election_timeout_max,
        heartbeat_interval,
        pre_vote,
        check_quorum,
        link,
        disk,
        client,
        all_stopped_at_start,
        // Rules are written separately, as the names of those that are switched off.
        rules: _,
        host_rules: _,
        snapshots,
        reads,
        limits,
        forward_proposals,
    } = settings;
    let LinkSettings {
        latency: link_latency,
        jitter: link_jitter,
        loss_per_million,
        duplicate_per_million,
    } = link;
    let DiskSettings { flush, jitter } = disk;
    let ClientSettings {
        latency,
        retry_after,
        sessions,
    } = client;
    let SnapshotSettings {
        every,
        keep,
        chunk_bytes,
    } = snapshots;
    let ReadSettings {
        lease,
        clock_drift_max,
    } = reads;
    let Limits {
        uncommitted_bytes,
        inflight_messages,
        append_bytes,
        apply_bytes,
        promotion_lag,
        disk_stall,
        entry_cache_bytes,
        sessions: sessions_max,
    } = limits;
    [
        Slot::U32(nodes),
        Slot::Span(election_timeout_min),
        Slot::Span(election_timeout_max),
        Slot::Span(heartbeat_interval),
        Slot::Flag(pre_vote),
        Slot::Flag(check_quorum),
        Slot::Span(link_latency),
        Slot::Span(link_jitter),
        Slot::U32(loss_per_million),
        Slot::U32(duplicate_per_million),
        Slot::Span(flush),
        Slot::Span(jitter),
        Slot::Span(latency),
        Slot::OptionalSpan(retry_after),
        Slot::Flag(sessions),
        Slot::Flag(all_stopped_at_start),
        Slot::OptionalU64(every),
        Slot::U64(keep),
        Slot::U32(chunk_bytes),
        Slot::Flag(lease),
        Slot::Span(clock_drift_max),
        Slot::U64(uncommitted_bytes),
        Slot::U32(inflight_messages),
        Slot::U64(append_bytes),
        Slot::U64(apply_bytes),
        Slot::U64(promotion_lag),
        Slot::Span(disk_stall),
        Slot::U64(entry_cache_bytes),
        Slot::U32(sessions_max),
        Slot::Flag(forward_proposals),
    ]
}

/// The rules of the core and of its host, serialized as one map. No two rules have the same name.
struct AllRules(Rules, HostRules);

const CORE_RULE_COUNT: usize = Rules::RULES.len();

const ALL_RULES: [Rule; CORE_RULE_COUNT + HostRules::RULES.len()] = {
    let mut rules = [Rules::RULES[0]; CORE_RULE_COUNT + HostRules::RULES.len()];
    let mut index = 0;
    while index < rules.len() {
        rules[index] = if index < CORE_RULE_COUNT {
            Rules::RULES[index]
        } else {
            HostRules::RULES[index - CORE_RULE_COUNT]
        };
        index += 1;
    }
    rules
};

impl RuleSet for AllRules {
    const KEPT: Self = Self(Rules::ALL, HostRules::ALL);
    const RULES: &'static [Rule] = &ALL_RULES;

    fn is_kept(&self, index: usize) -> bool {
        index
            .checked_sub(CORE_RULE_COUNT)
            .map_or_else(|| self.0.is_kept(index), |index| self.1.is_kept(index))
    }

    fn switch(&mut self, index: usize, enabled: bool) {
        match index.checked_sub(CORE_RULE_COUNT) {
            Some(index) => self.1.switch(index, enabled),
            None => self.0.switch(index, enabled),
        }
    }
}

impl serde::Serialize for AllRules {
    fn serialize<S: serde::Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        self.write(serializer)
    }
}

impl<'de> serde::Deserialize<'de> for AllRules {
    fn deserialize<D: serde::Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        Self::read(deserializer)
    }
}

impl Settings {
    pub(crate) fn pack(&self, packer: &mut Packer) {
        packer.row(&slots(&mut self.clone()), &SLOT_DEFAULTS);
        packer.put(&AllRules(self.rules, self.host_rules));
    }

    pub(crate) fn unpack(unpacker: &mut Unpacker<'_>) -> Result<Self, PackError> {
        let mut settings = Self::default();
        unpacker.row("a setting", &mut slots(&mut settings), &SLOT_DEFAULTS)?;
        AllRules(settings.rules, settings.host_rules) = unpacker.take()?;
        Ok(settings)
    }
}

/// Settings that a shared link contains as a list of numbers. A missing number is 0. Add new numbers at the
/// end, because older links do not contain them.
pub(crate) trait Row: Copy {
    /// The starting value for `unpack`, which then sets every number.
    const BLANK: Self;

    fn slots(&mut self) -> Vec<Slot<'_>>;

    fn pack(mut self, packer: &mut Packer) {
        packer.row(&self.slots(), &[]);
    }

    fn unpack(unpacker: &mut Unpacker<'_>) -> Result<Self, PackError> {
        let mut row = Self::BLANK;
        unpacker.row("a setting", &mut row.slots(), &[])?;
        Ok(row)
    }
}

impl Row for LinkSettings {
    const BLANK: Self = Self {
        latency: Micros::ZERO,
        jitter: Micros::ZERO,
        loss_per_million: 0,
        duplicate_per_million: 0,
    };

    fn slots(&mut self) -> Vec<Slot<'_>> {
        let Self {
            latency,
            jitter,
            loss_per_million,
            duplicate_per_million,
        } = self;
        vec![
            Slot::Span(latency),
            Slot::Span(jitter),
            Slot::U32(loss_per_million),
            Slot::U32(duplicate_per_million),
        ]
    }
}

impl Row for DiskSettings {
    const BLANK: Self = Self {
        flush: Micros::ZERO,
        jitter: Micros::ZERO,
    };

    fn slots(&mut self) -> Vec<Slot<'_>> {
        let Self { flush, jitter } = self;
        vec![Slot::Span(flush), Slot::Span(jitter)]
    }
}

impl Row for Timing {
    const BLANK: Self = Self {
        election_timeout_min: Micros::ZERO,
        election_timeout_max: Micros::ZERO,
        heartbeat_interval: Micros::ZERO,
    };

    fn slots(&mut self) -> Vec<Slot<'_>> {
        let Self {
            election_timeout_min,
            election_timeout_max,
            heartbeat_interval,
        } = self;
        vec![
            Slot::Span(election_timeout_min),
            Slot::Span(election_timeout_max),
            Slot::Span(heartbeat_interval),
        ]
    }
}

impl Row for ClockSettings {
    const BLANK: Self = Self { per_million: 0 };

    fn slots(&mut self) -> Vec<Slot<'_>> {
        let Self { per_million } = self;
        vec![Slot::U32(per_million)]
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn packed(settings: &Settings) -> Vec<u8> {
        let mut packer = Packer::default();
        settings.pack(&mut packer);
        packer.done()
    }

    fn unpacked(bytes: &[u8]) -> Result<Settings, PackError> {
        let mut unpacker = Unpacker::new(bytes);
        let settings = Settings::unpack(&mut unpacker)?;
        unpacker.end().map(|()| settings)
    }

    /// Changes one setting at a time.
    #[test]
    fn each_setting_is_the_same_after_packing_and_unpacking() {
        fn leaves(value: &serde_json::Value, path: String, into: &mut Vec<String>) {
            match value {
                serde_json::Value::Object(fields) => {
                    for (name, value) in fields {
                        leaves(value, format!("{path}/{name}"), into);
                    }
                }
                _ => into.push(path),
            }
        }
        let defaults = serde_json::to_value(Settings::default()).unwrap();
        let mut paths = Vec::new();
        leaves(&defaults, String::new(), &mut paths);
        assert!(paths.len() >= SLOT_DEFAULTS.len(), "{paths:?}");
        for path in paths {
            let mut changed = defaults.clone();
            let leaf = changed.pointer_mut(&path).unwrap();
            *leaf = match &*leaf {
                serde_json::Value::Bool(value) => serde_json::Value::Bool(!value),
                serde_json::Value::Null => 77.into(),
                _ => 78.into(),
            };
            let settings: Settings = serde_json::from_value(changed).unwrap();
            assert_eq!(unpacked(&packed(&settings)), Ok(settings), "{path}");
        }
    }

    /// If `SLOT_DEFAULTS` changed, existing links would open different runs. If you change a default, leave
    /// `SLOT_DEFAULTS` as it is, and change the expected settings in this test.
    #[test]
    fn settings_that_links_omit_have_their_default_values() {
        let mut settings = Settings::default();
        for (slot, defaults) in slots(&mut settings).iter_mut().zip(SLOT_DEFAULTS) {
            slot.set(defaults).unwrap();
        }
        assert_eq!(settings, Settings::default());
    }

    #[test]
    fn unknown_setting_or_invalid_value_cannot_be_unpacked() {
        let mut packer = Packer::default();
        packer.number(1 << SLOT_DEFAULTS.len());
        packer.number(1);
        packer.put(&Settings::default().rules);
        assert_eq!(unpacked(&packer.done()), Err(PackError::Unknown("a setting")));
        let mut packer = Packer::default();
        packer.number(1 << 4);
        packer.number(2);
        assert_eq!(unpacked(&packer.done()), Err(PackError::Value("a setting")));
    }
}
