# Simulates a million clusters in 64 shards, 16 at a time. Merge the results with `raftarium merge`: see docs/sharding.md.
# Needs Kubernetes 1.29 or later, for backoffLimitPerIndex.
apiVersion: batch/v1
kind: Job
metadata:
  name: raftarium
spec:
  completionMode: Indexed
  completions: 64
  parallelism: 16
  backoffLimitPerIndex: 2
  maxFailedIndexes: 64
  podFailurePolicy:
    rules:
      # After an eviction or a preemption, repeat the shard, without counting a failure.
      - action: Ignore
        onPodConditions:
          - type: DisruptionTarget
      # An invariant was violated, or the arguments are wrong: another attempt would give the same result.
      - action: FailIndex
        onExitCodes:
          operator: In
          values: [1, 2]
  template:
    spec:
      restartPolicy: Never
      terminationGracePeriodSeconds: 60
      # The group in the Dockerfile. A new volume belongs to root, so a shard needs `fsGroup` to write to it.
      securityContext:
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
      containers:
        - name: simulate
          image: raftarium:0.1.0
          command: ["raftarium"]
          args:
            - simulate
            - --seeds=0..1000000
            - --shard=$(JOB_COMPLETION_INDEX)/64
            - --jobs=2
            - --out=/results/part-$(JOB_COMPLETION_INDEX).json
            - --keep=/results/found
          resources:
            requests: { cpu: "2", memory: 256Mi }
            limits: { memory: 1Gi }
          volumeMounts:
            - { name: results, mountPath: /results }
      volumes:
        - name: results
          persistentVolumeClaim:
            claimName: raftarium-results
