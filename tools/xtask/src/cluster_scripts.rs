//! Tests the scripts in docs/sharding.md, with fake versions of `srun` and `kubectl`.

use std::fs;
use std::path::PathBuf;
use std::process::{Command, Output};

use crate::shell::root;

/// Returns a `bash` command with a fake version of `program`, such as `srun`. The fake program runs `script`,
/// and is found first in the `PATH` of the command.
fn bash(name: &str, program: &str, script: &str) -> std::io::Result<Command> {
    let directory: PathBuf = std::env::temp_dir().join(format!("raftarium-{name}-{}", std::process::id()));
    fs::create_dir_all(&directory)?;
    // A file that this process has written may be "busy": the child of another test can inherit it while it is open.
    let write = r#"printf '#!/bin/sh\n%s\n' "$1" > "$0" && chmod +x "$0""#;
    let mut shell = Command::new("sh");
    shell
        .args(["-c", write, program, script])
        .current_dir(&directory)
        .status()?;
    let path = std::env::var("PATH").unwrap_or_default();
    let mut bash = Command::new("bash");
    bash.env("PATH", format!("{}:{path}", directory.display()))
        .current_dir(&directory);
    Ok(bash)
}

/// Runs `docs/sharding/array.sh` as one task of a Slurm array job. `submission` contains the number of
/// submitted tasks, and the ids of the first and the last one. A fake srun prints its arguments to the
/// output.
fn task(name: &str, id: u32, submission: [u32; 3], shards: Option<u32>) -> std::io::Result<Output> {
    let mut bash = bash(name, "srun", "echo \"$@\"")?;
    bash.arg(root().join("docs/sharding/array.sh"))
        .env("SLURM_ARRAY_TASK_ID", id.to_string())
        .env("SLURM_CPUS_PER_TASK", "2")
        .env_remove("SHARDS")
        .env_remove("SEEDS");
    for (end, number) in ["COUNT", "MIN", "MAX"].into_iter().zip(submission) {
        bash.env(format!("SLURM_ARRAY_TASK_{end}"), number.to_string());
    }
    if let Some(shards) = shards {
        bash.env("SHARDS", shards.to_string());
    }
    bash.output()
}

fn stdout(output: &Output) -> String {
    String::from_utf8_lossy(&output.stdout).into_owned()
}

#[test]
fn slurm_array_task_runs_its_shard_on_all_its_cores() -> std::io::Result<()> {
    let stdout = stdout(&task("whole", 5, [64, 0, 63], None)?);
    assert!(stdout.contains("--shard 5/64 "), "{stdout}");
    // Since Slurm 22.05, srun does not inherit --cpus-per-task from its job.
    assert!(
        stdout.starts_with("--cpus-per-task=2 raftarium simulate"),
        "{stdout}"
    );
    Ok(())
}

#[test]
fn resubmitted_slurm_task_runs_the_same_shard() -> std::io::Result<()> {
    // `sbatch --array=5` submits one task again. Slurm then reports 1 task instead of 64, so the user must
    // set SHARDS to 64. Without SHARDS, the script fails.
    let again = stdout(&task("again", 5, [1, 5, 5], Some(64))?);
    assert!(again.contains("--shard 5/64 "), "{again}");
    for (id, submission) in [(5, [1, 5, 5]), (0, [1, 0, 0]), (3, [2, 3, 17])] {
        let output = task("some", id, submission, None)?;
        assert_eq!(output.status.code(), Some(2), "{id}: {}", stdout(&output));
    }
    Ok(())
}

#[test]
fn wait_loop_in_docs_ends_when_kubernetes_job_completes_or_fails() -> std::io::Result<()> {
    let guide = fs::read_to_string(root().join("docs/sharding.md"))?;
    let waits = guide
        .lines()
        .find(|line| line.starts_with("until kubectl"))
        .unwrap_or("exit 3");
    for (conditions, ends) in [
        ("FailureTarget Failed", true),
        ("SuccessCriteriaMet Complete", true),
        ("Suspended", false),
    ] {
        let mut bash = bash("wait", "kubectl", &format!("echo '{conditions}'"))?;
        // The test replaces the wait with an exit, so code 9 means that the script would wait.
        let script = waits.replace("sleep 60", "exit 9");
        let code = bash.arg("-c").arg(script).status()?.code();
        assert_eq!(code, Some(if ends { 0 } else { 9 }), "{conditions}");
    }
    Ok(())
}

/// An evicted pod also has an exit code, and Kubernetes uses the first rule that matches. So the rule that
/// ignores evictions must come before the rule for exit codes.
#[test]
fn evicted_pods_do_not_count_as_failures() -> std::io::Result<()> {
    let job = fs::read_to_string(root().join("docs/sharding/job.yaml"))?;
    let (ignored, failed) = (job.find("type: DisruptionTarget"), job.find("action: FailIndex"));
    assert!(ignored.is_some() && ignored < failed);
    Ok(())
}
