//! The fuzz targets. A test in the main workspace also includes this file, so it can use only dependencies
//! that both workspaces have.

#[path = "drive.rs"]
mod drive;

use raft::Configuration;
use raft::sessions::{Request, Sessions};
use raft_sim::edits::{Expression, RuleName};
use raft_sim::kv::{Answer, ClientRequest, Command, Machine, Replica};
use raft_sim::link::Link;
use raft_sim::{Action, Cluster, Recording, Saved, Settings, Stamped, text_file};

pub use drive::node;

/// The name and the function of a fuzz target.
pub type Target = (&'static str, fn(&[u8]));

pub const TARGETS: &[Target] = &[
    ("link", link),
    ("outside", outside),
    ("recording_bytes", recording_bytes),
    ("recording_unpacked", recording_unpacked),
    ("recording_json", recording_json),
    ("settings_and_actions", settings_and_actions),
    ("replay", replay),
    ("kv_command", kv_command),
    ("kv_snapshot", kv_snapshot),
    ("rule", rule),
    ("sessions", sessions),
    ("configuration", configuration),
    ("node", node),
];

/// Computes a CRC-32 checksum. The targets add valid checksums to their inputs, because the fuzzer cannot
/// guess them.
fn crc(bytes: &[u8]) -> u32 {
    crc::Crc::<u32>::new(&crc::CRC_32_ISO_HDLC).checksum(bytes)
}

/// Puts the format version (1) and a valid checksum in front of `rest`.
fn with_checksum(rest: &[u8]) -> Vec<u8> {
    let checksummed: Vec<u8> = [1].iter().chain(rest).copied().collect();
    let mut bytes = vec![1];
    bytes.extend(crc(&checksummed).to_le_bytes());
    bytes.extend(rest);
    bytes
}

/// Creates a packed recording with this content, in a deflate block without compression.
fn packed(inflated: &[u8]) -> Vec<u8> {
    let inflated = &inflated[..inflated.len().min(usize::from(u16::MAX))];
    let length = u16::try_from(inflated.len()).unwrap_or(u16::MAX);
    let mut rest = Vec::new();
    let mut left = length;
    // Writes the length as a varint.
    while left > 0x7f {
        rest.push(0x80 | left.to_le_bytes()[0]);
        left >>= 7;
    }
    rest.push(left.to_le_bytes()[0]);
    rest.push(1);
    rest.extend(length.to_le_bytes());
    rest.extend((!length).to_le_bytes());
    rest.extend(inflated);
    with_checksum(&rest)
}

/// Checks that a recording is unchanged after a round trip in each format.
fn assert_round_trip(recording: &Recording) {
    let bytes = recording.to_bytes();
    assert_eq!(Recording::from_bytes(&bytes).as_ref().ok(), Some(recording));
    let text = recording.to_json();
    if text.len() <= Recording::BYTES_MAX {
        assert_eq!(Recording::from_json(&text).as_ref().ok(), Some(recording));
    }
}

/// Fuzzes links: the text after `#` in an address.
pub fn link(bytes: &[u8]) {
    let Ok(text) = str::from_utf8(bytes) else { return };
    let _ = Link::from_address(text);
    if let Ok(link) = Link::from_fragment(text) {
        assert_round_trip(&link.recording);
        if let Ok(fragment) = link.to_fragment() {
            assert_eq!(Link::from_fragment(&fragment).ok(), Some(link));
        }
    }
}

/// Fuzzes files in any text encoding, with a recording or a link somewhere in the text.
pub fn outside(bytes: &[u8]) {
    let _ = Saved::read(bytes);
    if let Ok(text) = text_file::text(bytes) {
        assert_eq!(text_file::check(text.as_bytes(), &text), Ok(text));
    }
}

/// Fuzzes packed recordings, with and without a valid checksum.
pub fn recording_bytes(bytes: &[u8]) {
    let _ = Saved::read(bytes);
    if let Ok(recording) = Recording::from_bytes(&with_checksum(bytes)) {
        assert_round_trip(&recording);
    }
}

/// Decodes the unpacked content of a recording.
pub fn read_unpacked(bytes: &[u8]) -> Option<Recording> {
    Recording::from_bytes(&packed(bytes)).ok()
}

/// Fuzzes the unpacked content of recordings.
pub fn recording_unpacked(bytes: &[u8]) {
    if let Some(recording) = read_unpacked(bytes) {
        assert_round_trip(&recording);
    }
}

/// Fuzzes recordings in JSON.
pub fn recording_json(bytes: &[u8]) {
    let Ok(text) = str::from_utf8(bytes) else { return };
    if let Ok(recording) = Recording::from_json(text) {
        assert_round_trip(&recording);
    }
}

/// Fuzzes settings and single actions in JSON.
pub fn settings_and_actions(bytes: &[u8]) {
    if let Ok(settings) = serde_json::from_slice::<Settings>(bytes) {
        let _ = settings.validate();
        let text = serde_json::to_vec(&settings).expect("settings are written");
        assert_eq!(serde_json::from_slice::<Settings>(&text).ok(), Some(settings));
    }
    if let Ok(action) = serde_json::from_slice::<Action>(bytes) {
        let text = serde_json::to_vec(&action).expect("an action is written");
        assert_eq!(serde_json::from_slice::<Action>(&text).ok(), Some(action));
    }
}

/// Maximum number of events per run. The target only looks for panics, so a run may stop early.
const EVENTS_MAX: u64 = 3_000;

/// Replays every recording that can be decoded.
pub fn replay(bytes: &[u8]) {
    let Some(recording) = read_unpacked(bytes) else {
        return;
    };
    let Ok(mut cluster) = Cluster::new(recording.settings, recording.seed) else {
        return;
    };
    for Stamped { stamp, action } in recording.actions.into_iter().take(100) {
        if !cluster.run_until_within(stamp.at, EVENTS_MAX) {
            return;
        }
        let _ = cluster.act(action);
    }
    cluster.run_until_within(recording.end.at, EVENTS_MAX);
}

/// Fuzzes commands of the key-value store, as typed text and as log entries.
pub fn kv_command(bytes: &[u8]) {
    if let Ok(text) = str::from_utf8(bytes)
        && let Ok(request) = ClientRequest::parse(text)
    {
        assert_eq!(ClientRequest::parse(&request.to_string()), Ok(request));
    }
    if let Some(command) = Command::decode(bytes) {
        assert_eq!(command.encode(), bytes);
    }
    if let Some(answer) = Answer::decode(bytes) {
        assert_eq!(answer.encode(), bytes);
    }
}

/// Fuzzes the text of a rule. A mistake must be marked inside the text, and a valid rule must decide in a cluster.
pub fn rule(bytes: &[u8]) {
    let Ok(text) = str::from_utf8(bytes) else { return };
    for rule in RuleName::ALL {
        match Expression::parse(rule, text) {
            Err(error) => assert!(
                text.get(error.span.clone()).is_some() && !error.to_string().contains(char::is_control)
            ),
            Ok(expression) => {
                assert!(expression.clauses().iter().all(|clause| !clause.text.is_empty()));
                let mut cluster = Cluster::new(Settings::plain(), 7).expect("valid settings");
                cluster
                    .act(Action::EditRule {
                        rule,
                        text: text.to_owned(),
                    })
                    .expect("it parses");
                cluster.run_until_within(raft::Instant(400_000), 200);
                cluster
                    .journal()
                    .iter()
                    .for_each(|record| drop(raft_sim::story::describe(record)));
            }
        }
    }
}

/// Fuzzes snapshots of the key-value store, with and without sessions.
pub fn kv_snapshot(bytes: &[u8]) {
    if let Some(machine) = Machine::from_bytes(bytes) {
        let written = machine.to_bytes();
        assert_eq!(
            Machine::from_bytes(&written).map(|machine| machine.to_bytes()),
            Some(written)
        );
    }
    for sessions in [None, Some(3)] {
        let any = Replica::new(sessions);
        if let Some(replica) = any.from_bytes(bytes) {
            let written = replica.to_bytes();
            assert_eq!(
                any.from_bytes(&written).map(|replica| replica.to_bytes()),
                Some(written)
            );
        }
        let mut replica = any;
        let _ = replica.apply(raft::Index(1), bytes);
        let _ = Replica::read(bytes, sessions.is_some());
    }
}

/// Fuzzes snapshots of client sessions, and the encoded requests of such clients.
pub fn sessions(bytes: &[u8]) {
    if let Ok(sessions) = Sessions::from_bytes(bytes) {
        assert_eq!(sessions.to_bytes(), bytes);
    }
    if let Ok(request) = Request::decode(bytes) {
        assert_eq!(request.encode(), bytes);
    }
}

/// Fuzzes configurations in the format of log entries.
pub fn configuration(bytes: &[u8]) {
    if let Ok(configuration) = Configuration::decode(bytes) {
        let written = configuration.encode();
        assert_eq!(Configuration::decode(&written), Ok(configuration));
    }
}
