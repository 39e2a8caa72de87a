#!/bin/bash
# Simulates a million clusters in 64 shards. Merge the results with `raftarium merge results/part-*.json`: see docs/sharding.md.
#SBATCH --job-name=raftarium
#SBATCH --array=0-63
#SBATCH --cpus-per-task=2
#SBATCH --mem=1G
#SBATCH --time=12:00:00
#SBATCH --signal=TERM@120
#SBATCH --output=part-%a.log

set -u

seeds=${SEEDS:-0..1000000}
shard=${SLURM_ARRAY_TASK_ID:?"this is an array job: start it with sbatch"}
tasks=${SLURM_ARRAY_TASK_COUNT:?"this is an array job: start it with sbatch"}

# Slurm counts only the tasks of this submission. To repeat some shards, set SHARDS to the number of all shards.
if [ -z "${SHARDS:-}" ] && { [ "${SLURM_ARRAY_TASK_MIN:-0}" != 0 ] || [ "${SLURM_ARRAY_TASK_MAX:-0}" != $((tasks - 1)) ] || [ "$tasks" = 1 ]; }; then
  echo "This submission has only some of the shards. Set SHARDS to the number of all shards, for example: SHARDS=64 sbatch --array=5 array.sh" >&2
  exit 2
fi
shards=${SHARDS:-$tasks}

# Two minutes before the time limit, Slurm sends SIGTERM, and raftarium writes the results of its finished runs. Since Slurm 22.05, srun
# does not inherit --cpus-per-task from the job.
mkdir -p results
exec srun --cpus-per-task="${SLURM_CPUS_PER_TASK:-1}" raftarium simulate \
  --seeds "$seeds" --shard "$shard/$shards" --jobs "${SLURM_CPUS_PER_TASK:-1}" \
  --out "results/part-$shard.json" --keep results/found
