//! The settings on the printed page: the seed, the current event, and the most important settings of the
//! cluster.

use crate::features::settings::texts as control;
use crate::features::share::texts as share;
use crate::i18n::{self, Text};
use raft_narration::conditions::texts::variant;
use raft_narration::conditions::variant::Variant;
use raft_narration::format::{span, with_unit};
use raft_sim::{Cluster, EventId, Observed};

pub fn settings(cluster: &Cluster, event: Option<EventId>) -> Vec<(Text, String)> {
    let settings = cluster.settings();
    let about = |middle, jitter| format!("{} \u{b1} {}", span(middle), span(jitter));
    let part = |per_million: u32| with_unit(f64::from(per_million) / 10_000.0, "%");
    let yes = |on: bool| (if on { i18n::YES } else { i18n::NO }).to_owned();
    let link = settings.link;
    vec![
        (i18n::SEED, format!("{:x}", cluster.seed())),
        (
            share::EVENT,
            event.map_or_else(|| "\u{2013}".to_owned(), |event| event.0.to_string()),
        ),
        (i18n::NODES, cluster.node_ids().count().to_string()),
        (
            share::TIMEOUT,
            format!(
                "{} \u{2013} {}",
                span(settings.election_timeout_min),
                span(settings.election_timeout_max)
            ),
        ),
        (share::HEARTBEAT, span(settings.heartbeat_interval)),
        (i18n::LATENCY, about(link.latency, link.jitter)),
        (i18n::LOSS, part(link.loss_per_million)),
        (control::LINK_DUPLICATION, part(link.duplicate_per_million)),
        (i18n::FLUSH, about(settings.disk.flush, settings.disk.jitter)),
        (control::VARIANT, variant(Variant::of(cluster)).to_string()),
        (i18n::PRE_VOTE, yes(settings.pre_vote)),
        (i18n::CHECK_QUORUM, yes(settings.check_quorum)),
        (control::LEASE_READS, yes(settings.reads.lease)),
    ]
}

#[cfg(test)]
mod tests {
    use super::*;
    use raft_sim::{Run, Settings};

    #[test]
    fn printed_settings_include_node_count_message_loss_event_and_seed() {
        let mut settings = Settings::plain();
        settings.link.loss_per_million = 12_500;
        let run = Run::new(settings, 0x7f3a).unwrap();
        let rows = super::settings(run.cluster(), Some(EventId(12)));
        let value = |name: Text| rows.iter().find(|(other, _)| *other == name).unwrap().1.as_str();
        assert_eq!(value(i18n::SEED), "7f3a");
        assert_eq!(value(share::EVENT), "12");
        assert_eq!(value(i18n::NODES), "5");
        assert_eq!(value(i18n::LOSS), "1.25%");
        for (name, value) in &rows {
            assert!(!name.is_empty() && !value.is_empty());
        }
    }
}
