//! Processes a node's outputs in batches, as etcd's scripts do. etcd calls such a batch a "Ready". With
//! asynchronous writes, the disk and the state machine are threads, and the script decides when they run.

use super::facts::{CommandOutput, Content, Entry};
use super::ours;
use super::peer::{AppendWork, ApplyPage, Peer};
use crate::members;
use raft::{Envelope, Index, Input, Role, Write, WriteId};
use std::collections::BTreeMap;

impl Peer {
    pub(crate) fn has_ready(&self) -> bool {
        !self.writes.is_empty()
            || !self.sends.is_empty()
            || !self.to_apply.is_empty()
            || self.hard_state != ours::hard_state(&self.node)
            || self.soft_state != ours::soft_state(&self.node)
    }

    /// Processes all outputs of the node, and returns the messages to send.
    pub(crate) fn ready(&mut self, shown: &mut CommandOutput) -> Vec<Envelope> {
        let (hard_state, soft_state) = (ours::hard_state(&self.node), ours::soft_state(&self.node));
        if !self.asynchronous {
            shown.happened.extend(self.own_vote.take());
        }
        let hard_state_changed = hard_state != self.hard_state;
        if hard_state_changed {
            shown.hard_state.insert(self.id, hard_state);
        }
        if soft_state != self.soft_state {
            shown.soft_state.insert(self.id, soft_state.clone());
        }
        (self.hard_state, self.soft_state) = (hard_state, soft_state);
        let mut writes = std::mem::take(&mut self.writes);
        self.show_writes(&writes, shown);
        let mut out = std::mem::take(&mut self.sends);
        if self.asynchronous {
            let waits = self.withheld.back() == Some(&self.number);
            let has_work = !writes.is_empty() || hard_state_changed || waits;
            if self.node.role() == Role::Candidate && self.append_work.is_empty() {
                // etcd sends vote requests without waiting for the disk. Our nodes have to wait, so a
                // candidate's writes finish at once, unless earlier writes are pending.
                let upto = self.save(&std::mem::take(&mut writes));
                self.persisted(upto, shown, &mut out);
                out.extend(self.early.drain(..).map(|(_, envelope)| envelope));
            }
            let (replies, others): (Vec<_>, Vec<_>) = out.into_iter().partition(ours::waits_at_etcd);
            out = others;
            shown.replied_early |= out.iter().any(|sent| self.replied_early.contains(sent));
            if has_work || !replies.is_empty() {
                self.append_work.push_back(AppendWork {
                    number: self.number,
                    writes,
                    replies,
                });
            }
        } else {
            let upto = self.save(&writes);
            self.persisted(upto, shown, &mut out);
        }
        self.number += 1;
        let page = self.page(hard_state.commit);
        if let Some(last) = page.entries.last() {
            self.commit_shown = last.index;
            let handed_out = page.entries.iter().map(|entry| (entry.index, entry.clone()));
            self.handed_out.extend(handed_out);
        }
        if !page.entries.is_empty() {
            shown
                .committed
                .entry(self.id)
                .or_default()
                .extend(page.entries.clone());
            if self.asynchronous {
                self.apply_work.push_back(page);
            } else {
                self.apply(&page, shown);
            }
        }
        shown.sent.extend(out.iter().map(ours::message));
        out
    }

    /// Adds the combined result of all writes to the output.
    fn show_writes(&mut self, writes: &[Write], shown: &mut CommandOutput) {
        let mut written = BTreeMap::new();
        for write in writes {
            if let Some(first) = write.truncate_from {
                written.split_off(&first.get());
            }
            if let Some(snapshot) = &write.snapshot {
                written.clear();
                shown.installed.insert(self.id, ours::snapshot(snapshot));
            }
            for entry in ours::entries(&write.entries) {
                written.insert(entry.index, entry);
            }
        }
        for write in writes {
            put(&mut self.log_shown, write);
        }
        if !written.is_empty() {
            shown
                .written
                .entry(self.id)
                .or_default()
                .extend(written.into_values());
        }
    }

    fn save(&mut self, writes: &[Write]) -> Option<WriteId> {
        for write in writes {
            put(&mut self.disk, write);
        }
        writes.last().map(|write| write.id)
    }

    /// Reports all writes up to `upto` as finished. The messages that waited for them go into `out`, or into
    /// `early` with asynchronous writes.
    fn persisted(&mut self, upto: Option<WriteId>, shown: &mut CommandOutput, out: &mut Vec<Envelope>) {
        let Some(upto) = upto else { return };
        let before = self.node.status().withheld;
        let now = self.moment();
        if self.node.handle(now, Input::Persisted { upto }).is_err() {
            return;
        }
        let released = before.saturating_sub(self.node.status().withheld);
        let released = usize::try_from(released).unwrap_or(usize::MAX);
        let from = out.len();
        self.poll_with(shown, released, out);
        if self.asynchronous {
            // Our core sends a reply as soon as the write that it needs has finished. etcd waits for all
            // writes of the Ready that contains the reply.
            let tags: Vec<_> = self.withheld.drain(..released.min(self.withheld.len())).collect();
            for (number, envelope) in tags.into_iter().zip(out.split_off(from)) {
                match self.replied_early.iter().position(|sent| *sent == envelope) {
                    Some(position) => drop(self.replied_early.remove(position)),
                    None => self.early.push((number, envelope)),
                }
            }
        } else {
            self.withheld.clear();
        }
        self.poll(shown);
    }

    /// Runs the next job of the append thread, and returns the messages that can then be sent. Returns `None`
    /// if there is no job.
    pub(crate) fn append_thread(&mut self, shown: &mut CommandOutput) -> Option<Vec<Envelope>> {
        let work = self.append_work.pop_front()?;
        let upto = self.save(&work.writes);
        let mut out = Vec::new();
        self.persisted(upto, shown, &mut out);
        let (mine, later): (Vec<_>, Vec<_>) = std::mem::take(&mut self.early)
            .into_iter()
            .partition(|(number, _)| *number <= work.number);
        self.early = later;
        out.extend(mine.into_iter().map(|(_, envelope)| envelope));
        out.extend(work.replies);
        shown.sent.extend(out.iter().map(ours::message));
        Some(out)
    }

    /// Runs the next job of the apply thread. Returns false if there is none.
    pub(crate) fn apply_thread(&mut self, shown: &mut CommandOutput) -> bool {
        let Some(page) = self.apply_work.pop_front() else {
            return false;
        };
        self.apply(&page, shown);
        true
    }

    /// Returns the entries to apply in a Ready: all that were committed when it was created, or only one page
    /// of them if `pages` is true.
    fn page(&mut self, commit: u64) -> ApplyPage {
        let mut all = ApplyPage::default();
        while let Some(page) = self.to_apply.front_mut() {
            let fits = page.entries.partition_point(|entry| entry.index <= commit);
            if fits == 0 || self.pages && !all.entries.is_empty() {
                break;
            }
            let rest = page.entries.split_off(fits);
            let changes = page
                .entries
                .iter()
                .filter(|entry| entry.content == Content::Change)
                .count();
            let later = page
                .configurations
                .split_off(changes.min(page.configurations.len()));
            all.entries.append(&mut page.entries);
            all.configurations.append(&mut page.configurations);
            if rest.is_empty() {
                self.to_apply.pop_front();
            } else {
                *page = ApplyPage {
                    entries: rest,
                    configurations: later,
                };
                break;
            }
        }
        all
    }

    fn apply(&mut self, page: &ApplyPage, shown: &mut CommandOutput) {
        if let Some(last) = page.entries.last() {
            self.applied = self.applied.max(last.index);
        }
        if let Some(configuration) = page.configurations.last() {
            shown
                .members
                .insert(self.id, members::written(Some(configuration)));
            self.applied_members = Some(configuration.clone());
        }
        // In etcd's scripts, snapshots always contain the latest state, so the node takes one each time it
        // has applied entries.
        let upto = Index(self.applied);
        let _ = self.handle(Input::SnapshotTaken { upto }, shown);
    }
}

fn put(disk: &mut BTreeMap<u64, Entry>, write: &Write) {
    if write.snapshot.is_some() {
        disk.clear();
    }
    if let Some(first) = write.truncate_from {
        disk.split_off(&first.get());
    }
    for entry in ours::entries(&write.entries) {
        disk.insert(entry.index, entry);
    }
}
