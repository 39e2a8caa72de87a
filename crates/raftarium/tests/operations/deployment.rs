//! Tests that the guides for operators are true: `raftarium` accepts the deployment examples in docs/nodes,
//! and a node has the metrics of docs/monitoring.md.

use crate::{agent, page};

use std::path::{Path, PathBuf};
use std::process::Command;
use yaml_rust2::{Yaml, YamlLoader};

fn docs() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../../docs/nodes")
}

fn documents() -> Vec<Yaml> {
    let text = std::fs::read_to_string(docs().join("kubernetes.yaml")).unwrap();
    YamlLoader::load_from_str(&text).unwrap()
}

fn of_kind(kind: &str) -> Yaml {
    let mut documents = documents().into_iter();
    documents
        .find(|document| document["kind"].as_str() == Some(kind))
        .unwrap()
}

#[test]
fn kubernetes_example_keeps_a_majority_during_a_rolling_restart() {
    let (set, budget) = (of_kind("StatefulSet"), of_kind("PodDisruptionBudget"));
    let replicas = set["spec"]["replicas"].as_i64().unwrap();
    assert!(budget["spec"]["minAvailable"].as_i64().unwrap() > replicas / 2);
    // With `Parallel`, a rolling update deletes a pod while another is down (Kubernetes issue 96218).
    assert_eq!(set["spec"]["updateStrategy"]["type"].as_str(), Some("OnDelete"));
    // The operator restarts the next pod only when all are ready. So the readiness probe must check that the
    // node has a leader.
    let container = &set["spec"]["template"]["spec"]["containers"][0];
    assert_eq!(
        container["readinessProbe"]["httpGet"]["path"].as_str(),
        Some("/readyz")
    );
    assert_eq!(
        container["livenessProbe"]["httpGet"]["path"].as_str(),
        Some("/livez")
    );
    let labels = &set["spec"]["template"]["metadata"]["labels"];
    assert_eq!(&set["spec"]["selector"]["matchLabels"], labels);
    assert_eq!(&of_kind("Service")["spec"]["selector"], labels);
    assert_eq!(set["spec"]["serviceName"], of_kind("Service")["metadata"]["name"]);
}

#[test]
fn kubernetes_example_has_a_service_for_clients_and_protects_its_nodes() {
    let set = of_kind("StatefulSet");
    let (labels, pod) = (
        &set["spec"]["template"]["metadata"]["labels"],
        &set["spec"]["template"]["spec"],
    );
    let ports = |list: &Yaml| -> Vec<_> {
        let list = list.as_vec().unwrap().iter();
        list.map(|port| port["port"].as_i64().unwrap()).collect()
    };
    let is_for_clients = |document: &Yaml| document["metadata"]["name"].as_str() == Some("raftarium-clients");
    let service = &documents().into_iter().find(is_for_clients).unwrap()["spec"];
    assert!(service["publishNotReadyAddresses"].is_badvalue() && service["selector"] == *labels);
    assert_eq!(ports(&service["ports"]), [6379, 8001]);

    let anti_affinity =
        &pod["affinity"]["podAntiAffinity"]["requiredDuringSchedulingIgnoredDuringExecution"][0];
    assert_eq!(
        anti_affinity["topologyKey"].as_str(),
        Some("kubernetes.io/hostname")
    );
    assert_eq!(anti_affinity["labelSelector"]["matchLabels"], *labels);

    // No port is encrypted, so each rule must say whom it admits.
    let variable = &pod["containers"][0]["env"][0];
    assert_eq!(variable["name"].as_str(), Some("RAFTARIUM_TRUSTED_NETWORK"));
    assert_eq!(variable["value"].as_str(), Some("1"));
    let policy = &of_kind("NetworkPolicy")["spec"];
    assert_eq!(policy["podSelector"]["matchLabels"], *labels);
    for rule in policy["ingress"].as_vec().unwrap() {
        let [source] = &rule["from"].as_vec().expect("a rule admits everyone")[..] else {
            panic!("{rule:?}");
        };
        let admitted = &source["podSelector"]["matchLabels"];
        assert!(admitted.as_hash().is_some_and(|labels| !labels.is_empty()));
        assert_eq!(ports(&rule["ports"]).contains(&9001), admitted == labels);
    }

    let image = std::fs::read_to_string(docs().join("../../Dockerfile")).unwrap();
    let id = |key: &str| pod["securityContext"][key].as_i64().unwrap();
    assert!(image.contains(&format!("\nUSER {}:{}\n", id("runAsUser"), id("fsGroup"))));
}

/// A stop waits up to 25 seconds for a pipeline.
#[test]
fn each_service_file_gives_a_node_thirty_seconds_to_stop() {
    let pod = &of_kind("StatefulSet")["spec"]["template"]["spec"];
    assert_eq!(pod["terminationGracePeriodSeconds"].as_i64(), Some(30));
    for (file, setting) in [
        ("raftarium@.service", "\nTimeoutStopSec=30\n"),
        ("../../Dockerfile", " --stop-timeout 30 "),
    ] {
        let text = std::fs::read_to_string(docs().join(file)).unwrap();
        assert!(text.contains(setting), "{file} lacks {setting}");
    }
}

#[test]
fn kubernetes_gives_a_node_ten_minutes_to_read_its_data() {
    let set = of_kind("StatefulSet");
    // A node answers no probe before it has read its log. Without a startup probe, the liveness probe would
    // end it after half a minute.
    let probe = &set["spec"]["template"]["spec"]["containers"][0]["startupProbe"];
    assert_eq!(probe["httpGet"]["path"].as_str(), Some("/livez"));
    assert_eq!(probe["httpGet"]["port"].as_i64(), Some(8001));
    let number = |key: &str| probe[key].as_i64().unwrap();
    assert!(number("periodSeconds") * number("failureThreshold") >= 600);
}

#[test]
fn kubernetes_secret_describes_one_node_for_each_pod() {
    let directory = std::env::temp_dir().join(format!("raftarium-secret-{}", std::process::id()));
    std::fs::create_dir_all(&directory).unwrap();
    let path = directory.join("cluster.toml");
    std::fs::write(
        &path,
        of_kind("Secret")["stringData"]["cluster.toml"].as_str().unwrap(),
    )
    .unwrap();
    let replicas = of_kind("StatefulSet")["spec"]["replicas"].as_i64().unwrap();
    // The error for an unknown node lists the nodes that exist.
    let mut command = Command::new(env!("CARGO_BIN_EXE_raftarium"));
    let output = command
        .args(["node", "-n", "9", "-c"])
        .arg(&path)
        .output()
        .unwrap();
    let error = String::from_utf8_lossy(&output.stderr).into_owned();
    let nodes: Vec<_> = (1..=replicas).map(|node| node.to_string()).collect();
    assert!(
        error.contains(&format!("its nodes are {}", nodes.join(", "))),
        "{error}"
    );
    std::fs::remove_dir_all(&directory).unwrap();
}

#[test]
fn kubernetes_pod_takes_its_node_number_from_the_list() {
    let set = of_kind("StatefulSet");
    let script = set["spec"]["template"]["spec"]["containers"][0]["command"][2]
        .as_str()
        .unwrap();
    let script = script.replace("1 2 3", "1 2 4").replace("exec raftarium", "echo");
    for (pod, node) in [("raftarium-0", 1), ("raftarium-2", 4)] {
        let output = Command::new("sh")
            .args(["-c", &format!("HOSTNAME={pod}; {script}")])
            .output()
            .unwrap();
        assert_eq!(
            String::from_utf8_lossy(&output.stdout),
            format!("node --cluster /etc/raftarium/cluster.toml --node {node}\n")
        );
    }
}

#[test]
fn systemd_service_starts_a_node_with_valid_options() {
    let unit = std::fs::read_to_string(docs().join("raftarium@.service")).unwrap();
    let start = unit
        .lines()
        .find_map(|line| line.strip_prefix("ExecStart=/usr/local/bin/raftarium "))
        .unwrap();
    let arguments = start
        .replace("%i", "1")
        .replace("/etc/raftarium/cluster.toml", "/does/not/exist.toml");
    let output = Command::new(env!("CARGO_BIN_EXE_raftarium"))
        .args(arguments.split(' '))
        .output()
        .unwrap();
    let error = String::from_utf8_lossy(&output.stderr).into_owned();
    assert!(error.contains("cannot read /does/not/exist.toml"), "{error}");
    assert!(
        unit.contains("RestartPreventExitStatus=4"),
        "the status of a failed disk"
    );
    // SIGTERM ends a node with status 0, after which `on-failure` would leave it down.
    assert!(unit.contains("\nRestart=always\n"), "{unit}");
    // By default, systemd gives up after five starts in ten seconds, for example while a port is busy.
    let (before, _) = unit.split_once("[Service]").unwrap();
    assert!(before.contains("\nStartLimitIntervalSec=0\n"), "{unit}");
}

#[test]
fn guide_installs_the_program_before_its_first_command() {
    let guide = std::fs::read_to_string(docs().join("../nodes.md")).unwrap();
    let offset = |text: &str| guide.find(text).unwrap_or_else(|| panic!("{text:?} is missing"));
    assert!(offset("\ncargo install --path crates/raftarium --locked") < offset("\nraftarium "));
}

#[test]
fn systemd_service_can_read_and_write_the_documented_directories() {
    let unit = std::fs::read_to_string(docs().join("raftarium@.service")).unwrap();
    let setting = |key: &str| {
        unit.lines()
            .find_map(|line| line.strip_prefix(key)?.strip_prefix('='))
    };
    // The private keys of the nodes are readable only for their owner, so the user must have a fixed name.
    let user = setting("User").unwrap();
    assert_ne!(setting("DynamicUser"), Some("yes"));
    assert!(
        unit.contains(&format!(" chown -R {user} /etc/raftarium\n")),
        "{unit}"
    );
    // With this protection, the service can write only to its state directory.
    assert_eq!(setting("ProtectSystem"), Some("strict"));
    let data = format!("data = \"/var/lib/{}\"", setting("StateDirectory").unwrap());
    let guide = std::fs::read_to_string(docs().join("../nodes.md")).unwrap();
    assert!(unit.contains(&data) && guide.contains(&data), "{data} is missing");
}

#[test]
fn monitoring_guide_lists_exactly_the_metrics_of_a_node() {
    let directory = page::ClusterDirectory::new("metrics");
    let _cluster = page::Page::of_cluster(&directory);
    let response = agent()
        .get(format!("http://{}/metrics", directory.http[0]))
        .call();
    let text = response.unwrap().body_mut().read_to_string().unwrap();
    let types = text.lines().filter_map(|line| line.strip_prefix("# TYPE "));
    let mut served: Vec<_> = types.filter_map(|line| line.split_once(' ')).collect();
    assert!(!served.is_empty(), "{text}");

    let guide = std::fs::read_to_string(docs().join("../monitoring.md")).unwrap();
    let (_, section) = guide.split_once("\n## Metrics\n").unwrap();
    let rows = section
        .lines()
        .filter_map(|line| line.strip_prefix("| `")?.split_once("` | "));
    let mut listed: Vec<_> = rows
        .map(|(name, rest)| (name, rest.split(' ').next().unwrap()))
        .collect();
    // This cluster has no certificates. tests/operations/client_tls.rs checks that metric.
    listed.retain(|(name, _)| !name.starts_with("raft_certificate_"));
    listed.retain(|(name, _)| cfg!(target_os = "linux") || !name.starts_with("process_"));
    served.sort_unstable();
    listed.sort_unstable();
    assert_eq!(listed, served, "update the table in docs/monitoring.md");
}
