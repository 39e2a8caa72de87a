//! Seeded tables that break no rule of logs.

use raft_sim::given::Table;
use raft_sim::raft::random::mix;

pub(super) struct Rng(pub(super) u64);

impl Rng {
    pub(super) fn below(&mut self, end: usize) -> usize {
        self.0 = mix(self.0, 1);
        usize::try_from(self.0 % end as u64).unwrap()
    }

    fn prefix(&mut self, logs: &[Vec<usize>], shortest: usize) -> Vec<usize> {
        let log = &logs[self.below(logs.len())];
        let length = shortest + self.below(log.len() + 2);
        log[..length.min(log.len())].to_vec()
    }

    /// Each term continues a prefix of some log, and other nodes copy a part of it.
    fn any_logs(&mut self, nodes: usize, entries_per_term: usize) -> Vec<Vec<usize>> {
        let mut logs = vec![Vec::new(); nodes];
        for term in 1..=self.below(nodes + 3) {
            let mut log = self.prefix(&logs, 0);
            log.extend(vec![term; 1 + self.below(entries_per_term)]);
            for _ in 0..=self.below(nodes) {
                logs[self.below(nodes)] = self.prefix(std::slice::from_ref(&log), 1);
            }
        }
        logs
    }

    /// One node lacks entry 1. Most others end in a later term, so it wins only after they have overwritten each other.
    fn contested_logs(&mut self, nodes: usize, entries_per_term: usize) -> Vec<Vec<usize>> {
        let mut known = vec![vec![1; entries_per_term]];
        let unfinished = self.below(3);
        let outsider = self.below(nodes.div_ceil(3));
        // If only one of the latest logs branches off early, it takes several leaders.
        let loner = (self.below(2) == 0).then(|| (unfinished + nodes).saturating_sub(2 + self.below(2)));
        let mut logs = Vec::new();
        for step in 0..unfinished + nodes {
            let is_outsider = step == unfinished + outsider;
            let bases = if self.below(2) == 0 {
                known.len().min(unfinished + 1)
            } else {
                known.len()
            };
            let mut log = if is_outsider {
                Vec::new()
            } else if let Some(loner) = loner {
                known[if step == loner { 0 } else { step.min(unfinished) }].clone()
            } else {
                self.prefix(&known[..bases], 1)
            };
            log.extend(vec![step + 2; 1 + self.below(entries_per_term)]);
            known.extend((!is_outsider).then(|| log.clone()));
            if step >= unfinished {
                logs.insert(self.below(logs.len() + 1), log);
            }
        }
        logs
    }

    pub(super) fn table(&mut self, nodes: usize, entries_max: usize) -> Table {
        let logs = if self.below(2) == 0 {
            self.any_logs(nodes, entries_max / 2)
        } else {
            self.contested_logs(nodes, entries_max / 3)
        };
        let highest = logs.iter().flatten().copied().max().unwrap_or(0);
        let (has_stopped, has_terms) = (self.below(3) == 0, self.below(3) == 0);
        let mut may_lag = (nodes - 1) / 2;
        let mut text = String::new();
        for (label, mut log) in ('A'..).zip(logs) {
            log.truncate(entries_max);
            text += &format!("\n{label}: {log:?}");
            if has_stopped && self.below(3) == 0 {
                text += " stopped";
            }
            if has_terms && self.below(3) > 0 {
                let lowest = if may_lag > 0 {
                    log.last().copied().unwrap_or(0)
                } else {
                    highest
                };
                let term = lowest + self.below(5) / 2;
                may_lag -= usize::from(term < highest);
                text += &format!(" term {term}");
            }
        }
        super::table(&text)
    }
}
