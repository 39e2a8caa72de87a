//! Tables as people type or paste them.

use super::random::Rng;
use super::{table, terms};
use proptest::prelude::*;
use raft_sim::given::Table;
use raft_sim::story::Language;

#[test]
fn pasted_forms_give_the_same_run() {
    let run = |table: Table| {
        let mut run = table.start();
        run.advance_to(raft_sim::Instant(500_000));
        (
            Vec::from_iter(table.rows().iter().map(terms)),
            run.cluster().fingerprint(),
        )
    };
    let expected = Ok(run(Table::from_address("1,1,4/1,2/-").unwrap()));
    let mut texts = vec![
        "A: 1 1 4\nB: 1 2\nC:",
        "C: -\nA: 1 1 4\nB: 1 2",
        "\u{feff}S1\t1\t1\t4\r\nS2\t1\t2\t\r\nS3\t\t\t\r\n",
        "sep=;\rKnoten;1;2;3\rKnoten 1;1;1;4\rKnoten 2;1;2;\rKnoten 3;;;",
        "node,log\n\"a\",\"1,1,4\"\n\"b\",\"1,2\"\n\"c\",\"\"",
        "Figure 7\n\nlog index 1 2 3 4\n(a) 1 1 4\n\n(b) 1\u{a0}2\n(c) \u{2013}",
        "Question 2: who can win?\nServer 1: 1, 1, 4\nServer 2: 1, 2\nServer 3: empty",
        "Logs\n====\n1 1 4\n1 2\n-",
        "## Figure 7\n- A: 1 1 4\n- B: 1 2\n- C: -",
        "| Node | 1 | 2 | 3 |\n|---|---|---|---|\n| **A** | 1 | 1 | 4 |\n| B | 1 | 2 | |\n| C | | | |",
        "|#|1|2|3|\n|-|-|-|-|\n|A|1|1|4|\n|B|1|2|-|\n|C|-|-|-|",
        "|Node|Log|\n|:-:|:-:|\n|A|`1 1 4`|\n|B|1 2|\n|C||",
        "S1=[1,1,4]\nS2 = [1, 2]\nS3=[]",
        "A=1 1 4\nB=1 2\nC=-",
        "[1, 1, 4]\n[1, 2]\n[]",
        "(a)1 1 4\n(b)1 2\n(c)",
        "1. 1 1 4\n2) 1 2\n(3) -",
        "A\u{ff1a}1 1 4\nB\u{ff1a}1 2\nC\u{ff1a}-",
        "S1：1，1，4\nS2：1，2\nS3：-",
        "1、1、4\n1、2\n-",
        "S1；1；1；4\nS2；1；2\nS3；；",
        "1 1 4\u{b}1 2\u{2028}-",
        "Chile: 1 1 4\nIndia: 1 2\nPeru: -",
        "Server\tIndex 1\tIndex 2\tIndex 3\nS1\t1\t1\t4\nS2\t1\t2\t\nS3\t\t\t",
        ",Entry 1,Entry 2,Entry 3\nA,1,1,4\nB,1,2,\nC,,,",
        "leader for term 4\t1\t1\t4\n(a)\t1\t2\n(b)\t\t",
        "Position: 1 2 3\nA: 1 1 4\nB: 1 2\nC: -",
        "\t1\t2\t3\nA\t1\t1\t4\nB\t1\t2\nC",
        "A 1 1 4\nB 1 2\nC -\n  1 2 3",
        "{\"S1\":[1,1,4],\"S2\":[1,2],\"S3\":[]}",
        "Zoë: 1 1 4\nB: 1 2\nC: -",
        "10 11 12 13\nS1: 1 1 4\nS2: 1 2\nS3: -",
        "{\n  \"logs\": {\n    \"S1\": [1, 1, 4],\n    \"S2\": [1, 2],\n    \"S3\": []\n  }\n}",
        "[\n [1, 1, 4],\n [1, 2],\n []\n]",
        "\\begin{tabular}{l|ccc}\n & 1 & 2 & 3 \\\\ \\hline\n$S_1$ & 1 & 1 & \\cellcolor{blue!20}\\textbf{4} \\\\\n$S_2$ & 1 & 2 & \\\\ % 2 of 3\n$S_3$ & & & \\\\\n\\end{tabular}",
    ];
    texts.retain(|text| Table::parse(text).map(run) != expected);
    assert_eq!(texts, [""; 0]);
}

#[test]
fn state_of_a_node_is_read_in_its_usual_spellings() {
    for text in [
        "1 2 stopped term 5",
        "A;1;2;;Term 5;gestoppt",
        "A 1 2 (crashed, term=5)",
        "A (stopped): 1 2 term5",
        "S3 (failed, term 5): 1 2",
        "S3 offline: 1 2 term 5",
        "leader for term 5: 1 2 dead",
    ] {
        assert!(table(text).address().ends_with("1,2,stopped,term5"), "{text}");
    }
}

#[test]
fn empty_log_in_the_first_line_is_no_title() {
    for text in [
        "Server A:\nServer B: 1",
        "Server 1\t\t\nServer 2\t1",
        "Alice: -\nBob: 1",
        "Follower\t\t\t: -\nLeader\t1",
        "S1\nS2 1",
    ] {
        assert_eq!(
            Vec::from_iter(table(text).rows().iter().map(terms)),
            [vec![], vec![1]],
            "{text}"
        );
    }
}

#[test]
fn unclear_text_gets_a_sentence_with_its_line() {
    let (nodes, entries, bytes) = ("1\n".repeat(12), "1 ".repeat(41), " ".repeat(8_193));
    let mut cases = vec![
        ("", 0, "a line for each node"),
        (&bytes, 0, "8192 bytes"),
        (&nodes, 12, "11 nodes"),
        (&entries, 1, "40 entries"),
        ("A: 1114 1115", 1, "spaces"),
        ("a name that goes on and on and on: 1", 1, "24 characters"),
        ("A: 1\r\n\r\nA: 1", 3, "same label"),
        ("A: 0 1", 1, "“0”"),
        ("A: 1 term 2 2", 1, "at the end"),
        ("A\t1\t\t2", 1, "entry 2 is missing"),
        ("index 0 1 2\nA 1 1 1", 1, "must count"),
        ("10 11 12\n3\n3 3 4", 1, "indexes or terms"),
        ("1 1\n1\n1 1\n10", 4, "page number"),
        ("A: 1 1 1\n2 3\nB: 1", 2, "like the others"),
        ("S1: 1 1\nS2: 1\n(b)", 3, "like the others"),
        ("S1: 1 1\nS2: 1\n7", 3, "like the others"),
        ("Q3\nS1 1 1\nS2 1", 1, "like the others"),
        ("A: 1 1\ncommitIndex: 1\nB: 1", 2, "like the others"),
        ("Alice: 1 1\nBob: 1\nTerm: 3", 3, "like the others"),
        ("A: 112\nB: 1", 1, "one term or several"),
        ("A (slow): 1", 1, "“slow”"),
        ("\"S1\": [\n1,\n1\n]", 1, "one log"),
        ("A: 1.1 1.2", 1, "as in “A: 1 1 4”"),
        ("A: (1,x=3)", 1, "as in “A: 1 1 4”"),
        ("Name,1,2\nA,1,1", 1, "colon"),
        ("Server 1 1 2\nServer 2 1", 1, "colon"),
        ("leader for term 8 1 1\n(a) 1", 1, "“for”"),
        ("old leader 1 1\nB 1", 1, "colon"),
        ("Alice 1 stopped\nB 1", 1, "colon"),
        ("A 1 1 term: 5", 1, "colon"),
        ("Alice: 1 x\nBob: 1", 1, "“x”"),
        ("Alice:\nBob: 1", 1, "title or a log"),
        ("Alice\t\t\nLeader\t1\t1\nBob\t1", 1, "title or a log"),
        (
            "Follower\t\t\t\nLeader\t1\t1\t2\nFollower\t1\t1",
            1,
            "title or a log",
        ),
        ("Follower:\n\nLeader: 1 1\n\nS3: 1", 1, "title or a log"),
        ("Figure 7\nCandidate,,\nA,1,1\nB,1,", 2, "title or a log"),
        ("Old leader\t\t\nLeader\t1\t1", 1, "title or a log"),
        ("Follower (crashed)\t\t\nLeader\t1\t1", 1, "title or a log"),
        ("1-1-2\n1-1", 1, "“1-1-2”"),
        ("1x 1 2", 1, "“1x”"),
        ("A: 1*3", 1, "“1*3”"),
        ("A: 1\n...", 2, "“...”"),
        ("1 1; 1 1; 1", 1, "one log"),
        ("[[1,1],[1,2]]", 1, "one log"),
        ("A,1 1,3", 1, "one log"),
        ("Server\tcurrentTerm\tlog\nS1\t1\t1\t1", 1, "other column"),
        ("| index | S1 | S2 |\n| 1 | 1 | 1 |", 1, "not a column"),
        ("Leader: 1 1\nFollower: 1\nTerm: 3", 3, "like the others"),
        ("1 1\n1\n- 7 -", 3, "page number"),
        ("S1: 1 1 (leader)", 1, "cannot say “leader”"),
        ("1\t1\t1\n2\t1\t1\n3\t1", 1, "first column"),
        ("\t1\t2\n1\t1\t1\n2\t1\t1\n3\t1", 2, "first column"),
    ];
    cases.retain(|(text, line, cause)| {
        !Table::parse(text).is_err_and(|error| error.line() == *line && error.to_string().contains(cause))
    });
    assert_eq!(cases, []);
}

#[test]
fn reading_names_the_lines_that_are_no_logs() {
    let reading = Table::read("Question 2\n{\n10 11 12 13\nS1: 3\nS2: 3 3 4\n\nS3: 3 3 5\n}").unwrap();
    assert_eq!(
        reading.sentence(Language::English),
        "3 nodes; line 3 is the row of indexes, and its 10 is entry 1 here; lines 1, 2, 8 are skipped."
    );
}

#[test]
fn state_leaves_the_label_so_that_a_restart_lasts() {
    let restarted = table("A (crashed): 1 2\nB: 1").with_stopped(raft_sim::NodeId(1), false);
    assert_eq!(table(&restarted.to_string()).address(), "1,2/1");
}

#[test]
fn address_of_a_release_passes_through_no_guess() {
    for address in [
        "112/1",
        "1,2,3,4/1/1,2",
        "A (crashed):1,2,stopped/1",
        "Alice:-/commitIndex:1/1,1",
    ] {
        assert_eq!(
            Table::from_address(address)
                .map(|table| table.address())
                .as_deref(),
            Ok(address)
        );
    }
}

#[test]
fn header_with_another_column_is_refused() {
    let columns = "commitIndex,commit_index,Commit-Index,commit index,COMMIT,committed,commitIdx,CI,term,currentTerm,\
        current term,aktueller Term,lastApplied,last applied,votedFor,voted for,nextIndex[],matchIndex,lastLogIndex,\
        last index,Length,Länge,Priority,State,(commitIndex),index of last commit";
    let mut accepted = Vec::new();
    for column in columns.split(',') {
        for (node, log) in [
            ("Node", "Log"),
            ("Server ID", "log entries"),
            ("Knoten", "Einträge"),
            ("ID", "Terms"),
            ("Name:", "Log (term)"),
            ("index", "1 2 3"),
            ("Node", "1 2 3"),
        ] {
            for between in [" ", "   ", "\t", ",", ", ", ";", " | "] {
                for header in [[node, log, column], [node, column, log]] {
                    let rows = "A 1 1 1 2\nB 1 1 1".replace(' ', between);
                    let text = format!("Figure 7\n{}\n{rows}", header.join(between));
                    if !Table::parse(&text).is_err_and(|error| error.line() == 2) {
                        accepted.push(header.join(between));
                    }
                }
            }
        }
    }
    assert_eq!(accepted, [""; 0]);
    for header in [
        "Node Log commitIndex",
        "Log commit",
        "term log",
        "Logs and commitIndex",
        "Node;Log;Index",
    ] {
        let error = Table::parse(&format!("{header}\nA 1 1 1 2")).expect_err(header);
        assert!(error.to_string().contains("other column"), "{error}");
    }
}

#[test]
fn title_or_header_without_another_column_is_skipped() {
    let mut titles = vec![
        "Node Log",
        "Server ID\tLog entries",
        "Node Log (term of each entry)",
        "Knoten;Einträge",
        "Node | Log | Status",
        "Node\te1\te2",
        "Log Matching",
        "Raft server logs",
        "Server logs after the crash",
        "The logs in term 5",
        "Term of each entry",
        "Which entries are committed?",
        "What is the commitIndex?",
        "Figure 7, the logs",
        "Die Logs nach dem Absturz",
        "# Raft logs",
    ];
    titles.retain(|title| {
        !Table::read(&format!("{title}\nA 1 1\nB 1 crashed")).is_ok_and(|read| read.skipped == [1])
    });
    assert_eq!(titles, [""; 0]);
}

#[test]
fn repeated_label_is_refused() {
    for style in ["S#: ", "S# ", "Server #\t", "(#) ", "#. ", "n# (follower): "] {
        for nodes in 1..=7 {
            let once =
                String::from_iter((1..=nodes).map(|node| style.replace('#', &node.to_string()) + "1 1\n"));
            for again in [
                once.clone(),
                once.to_uppercase(),
                once.replace("follower", "leader"),
            ] {
                let error = Table::parse(&(once.clone() + &again)).expect_err(&again);
                assert!(
                    error.line() == nodes + 1 && error.to_string().contains("same label"),
                    "{again}{error}"
                );
            }
        }
    }
}

#[test]
fn repeated_role_is_read_with_a_remark() {
    let reading = Table::read("leader: 1 1\nfollower: 1\nfollower: 1").unwrap();
    assert_eq!(
        reading.sentence(Language::English),
        "3 nodes; several are called “follower”."
    );
}

#[test]
fn labels_are_quoted_only_if_the_table_would_be_misread() {
    assert_eq!(
        table(raft_sim::given::FIGURE_7).to_string(),
        raft_sim::given::FIGURE_7
    );
    let text = Table::from_address("term:1/S1:1/S1:-").unwrap().to_string();
    assert_eq!(text, "\"term\": 1\n\"S1\": 1\n\"S1\": -");
    assert_eq!(
        Table::read(&text).unwrap().sentence(Language::English),
        "3 nodes; several are called “S1”; the labels are in quotes, so each line is read as written."
    );
    assert_eq!(Table::parse(&(text + "\nS2: 1")).unwrap_err().line(), 4);
}

#[test]
fn table_with_odd_labels_survives_writing() {
    let parts = Vec::from_iter(
        "term~Term 5~commitIndex~page~S1~S1~A~B~K~a~Zoë~1~1 2~ ~(crashed)~(slow)~stopped~leader~log~#~&~\\~%~*~*_*~&\\x~{~[~],~(~-~'~\"~\u{a0}".split('~'),
    );
    let (seeds, mut read) = (sweep::cases(20_000), 0);
    for seed in 0..seeds {
        let mut rng = Rng(seed);
        let rows = Vec::from_iter((0..=rng.below(4)).map(|_| {
            let label = String::from_iter((0..rng.below(4)).map(|_| parts[rng.below(parts.len())]));
            label + [":-", ":1", ":1,2,3", ":12", ":1,1,stopped", ":1,term12"][rng.below(6)]
        }));
        for table in [
            Table::from_address(&rows.join("/")),
            Table::parse(&rows.join("\n")),
        ]
        .iter()
        .flatten()
        {
            assert_eq!(Table::parse(&table.to_string()).as_ref(), Ok(table), "{rows:?}");
            assert_eq!(
                Table::from_address(&table.address()).as_ref(),
                Ok(table),
                "{rows:?}"
            );
            read += 1;
        }
    }
    assert!(read > seeds / 2, "{read}");
}

const LABEL: &str =
    "([-A-Ca12 #*/|,;=_.:()\\[\t\"`]|--|index|log|node|term|stopped|leader|\\PC|\\s|\\p{Cc}){0,4}";
const BODY: &str = "(: |:|\t| |,|)(-|1|1 1|1,2|1 2 3 4|)( stopped| term 4||)";

proptest! {
    #![proptest_config(ProptestConfig { failure_persistence: None, ..ProptestConfig::with_cases(sweep::cases(10_000)) })]

    #[test]
    fn any_text_gives_a_sentence_or_a_table_that_survives_writing(
        lines in prop::collection::vec(
            (prop::string::string_regex(LABEL).unwrap(), prop::string::string_regex(BODY).unwrap()),
            1..4,
        )
    ) {
        let text = Vec::from_iter(lines.into_iter().map(|(label, body)| label + &body)).join("\n");
        for result in [Table::parse(&text), Table::from_address(&text), Table::from_address(&text.replace('\n', "/"))] {
            match result {
                Ok(table) => {
                    prop_assert_eq!(Table::from_address(&table.address()), Ok(table.clone()));
                    prop_assert_eq!(Table::parse(&table.to_string()), Ok(table));
                }
                Err(error) => prop_assert!(!error.sentence(Language::German).is_empty()),
            }
        }
    }
}

#[test]
fn row_of_empty_cells_is_not_dropped_from_a_table_without_labels() {
    for cell in ["\t", ",", ";"] {
        let text = "1,1,2\n,,\n1,1,\n,,\n1,,".replace(',', cell);
        assert_eq!(Table::read(&text).unwrap_err().line(), 2, "{text}");
    }
}

#[test]
fn wide_digits_are_terms() {
    assert_eq!(Table::parse("S1：１ １ ２"), Table::parse("S1: 1 1 2"));
}
