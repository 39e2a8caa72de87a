//! Tests that the example jobs in `docs/sharding` are valid for their schedulers, and that `raftarium` accepts
//! their arguments.

use super::{CommandOutput, command, new_directory};
use std::path::{Path, PathBuf};
use std::process::Command;
use yaml_rust2::{Yaml, YamlLoader};

fn docs() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("../../docs/sharding")
}

/// Returns the arguments of the job's container, with `index` as the number of the shard.
fn arguments(job: &Yaml, index: &str) -> Vec<String> {
    let container = &job["spec"]["template"]["spec"]["containers"][0];
    assert_eq!(container["command"][0].as_str(), Some("raftarium"));
    let arguments = container["args"].as_vec().expect("arguments");
    arguments
        .iter()
        .map(|argument| {
            argument
                .as_str()
                .expect("text")
                .replace("$(JOB_COMPLETION_INDEX)", index)
        })
        .collect()
}

#[test]
fn kubernetes_job_runs_one_shard_per_completion() {
    let text = std::fs::read_to_string(docs().join("job.yaml")).expect("the job");
    let job = &YamlLoader::load_from_str(&text).expect("YAML")[0];
    assert_eq!(job["apiVersion"].as_str(), Some("batch/v1"));
    assert_eq!(job["kind"].as_str(), Some("Job"));
    assert_eq!(job["spec"]["completionMode"].as_str(), Some("Indexed"));
    // Kubernetes accepts backoffLimitPerIndex only with this policy.
    assert_eq!(
        job["spec"]["template"]["spec"]["restartPolicy"].as_str(),
        Some("Never")
    );
    assert!(job["spec"]["backoffLimitPerIndex"].as_i64().is_some());
    let completions = job["spec"]["completions"].as_i64().expect("a number");
    assert!(text.contains(&format!("--shard=$(JOB_COMPLETION_INDEX)/{completions}\n")));
    assert!(text.contains("--out=/results/part-$(JOB_COMPLETION_INDEX).json"));

    let results = new_directory("kubernetes").display().to_string();
    let last = (completions - 1).to_string();
    let arguments = arguments(job, &last)
        .into_iter()
        .map(|argument| argument.replace("/results", &results));
    let ran: CommandOutput = command("")
        .args(arguments)
        .args(["--time=1s", "--budget-events=1"])
        .output()
        .expect("it starts")
        .into();
    assert_eq!(ran.status, Some(0), "{}", ran.err);
    assert!(Path::new(&results).join(format!("part-{last}.json")).exists());
}

#[test]
fn kubernetes_job_gives_its_volume_to_the_group_of_the_image() {
    let text = std::fs::read_to_string(docs().join("job.yaml")).expect("the job");
    let job = &YamlLoader::load_from_str(&text).expect("YAML")[0];
    let group = job["spec"]["template"]["spec"]["securityContext"]["fsGroup"].as_i64();
    let group = group.expect("a new volume belongs to root");
    let dockerfile = std::fs::read_to_string(docs().join("../../Dockerfile")).expect("the Dockerfile");
    let user = dockerfile.lines().find(|line| line.starts_with("USER "));
    assert!(user.expect("a user").ends_with(&format!(":{group}")));
}

#[test]
fn slurm_array_task_runs_its_shard() {
    let directory = new_directory("slurm");
    // The first argument is for srun.
    torture::write_script(&directory.join("srun"), "shift; exec \"$@\" --time 1s");
    let program = Path::new(env!("CARGO_BIN_EXE_raftarium"))
        .parent()
        .expect("a directory");
    let path = format!("{}:{}:/usr/bin:/bin", directory.display(), program.display());
    let ran: CommandOutput = Command::new("bash")
        .arg(docs().join("array.sh"))
        .current_dir(&directory)
        .env("PATH", path)
        .env("SEEDS", "10..14")
        .env("SLURM_ARRAY_TASK_ID", "1")
        .env("SLURM_ARRAY_TASK_COUNT", "2")
        .env("SLURM_ARRAY_TASK_MIN", "0")
        .env("SLURM_ARRAY_TASK_MAX", "1")
        .output()
        .expect("bash starts")
        .into();
    assert_eq!(ran.status, Some(0), "{}{}", ran.out, ran.err);
    let text = std::fs::read_to_string(directory.join("results/part-1.json")).expect("written");
    let result: serde_json::Value = serde_json::from_str(&text).expect("JSON");
    assert_eq!(result["seeds"], serde_json::json!([[12, 14]]));

    let alone = Command::new("bash")
        .arg(docs().join("array.sh"))
        .current_dir(&directory)
        .output();
    assert!(
        !alone.expect("bash starts").status.success(),
        "the script fails without Slurm"
    );
}
