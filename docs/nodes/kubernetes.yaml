# Three nodes on Kubernetes. A rolling restart keeps a majority if all three are ready when it begins.
# Put a password into the Secret, and an image with the binary `raftarium` into the StatefulSet.
apiVersion: v1
kind: Secret
metadata:
  name: raftarium
stringData:
  cluster.toml: |
    data = "/data"
    password = "change-me"
    names = ["raftarium", "raftarium-0.raftarium", "raftarium-1.raftarium", "raftarium-2.raftarium"]
    [nodes.1]
    listen = "0.0.0.0"
    raft = "raftarium-0.raftarium:9001"
    redis = "raftarium-0.raftarium:6379"
    http = "raftarium-0.raftarium:8001"
    [nodes.2]
    listen = "0.0.0.0"
    raft = "raftarium-1.raftarium:9001"
    redis = "raftarium-1.raftarium:6379"
    http = "raftarium-1.raftarium:8001"
    [nodes.3]
    listen = "0.0.0.0"
    raft = "raftarium-2.raftarium:9001"
    redis = "raftarium-2.raftarium:6379"
    http = "raftarium-2.raftarium:8001"
---
apiVersion: v1
kind: Service
metadata:
  name: raftarium
spec:
  clusterIP: None
  # The nodes find each other before they are ready.
  publishNotReadyAddresses: true
  selector:
    app: raftarium
  ports:
    - name: redis
      port: 6379
    - name: http
      port: 8001
    - name: raft
      port: 9001
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: raftarium
spec:
  minAvailable: 2
  selector:
    matchLabels:
      app: raftarium
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: raftarium
spec:
  serviceName: raftarium
  replicas: 3
  # All start at once: the first node has no leader before the second runs.
  podManagementPolicy: Parallel
  selector:
    matchLabels:
      app: raftarium
  template:
    metadata:
      labels:
        app: raftarium
    spec:
      terminationGracePeriodSeconds: 30
      # The group of the user in the Dockerfile, so that the node can write to its volume.
      securityContext:
        fsGroup: 10001
      containers:
        - name: node
          image: example.org/raftarium:latest
          # The first pod has the number 0, the first node the number 1.
          command: ["sh", "-c", "exec raftarium node --cluster /etc/raftarium/cluster.toml --node $((${HOSTNAME##*-} + 1))"]
          ports:
            - containerPort: 6379
            - containerPort: 8001
            - containerPort: 9001
          # A node answers when it has read its data. It has an hour for that.
          startupProbe:
            httpGet:
              path: /livez
              port: 8001
            periodSeconds: 5
            failureThreshold: 720
          livenessProbe:
            httpGet:
              path: /livez
              port: 8001
            periodSeconds: 10
          readinessProbe:
            httpGet:
              path: /readyz
              port: 8001
            periodSeconds: 2
            timeoutSeconds: 6
          volumeMounts:
            - name: data
              mountPath: /data
            - name: cluster
              mountPath: /etc/raftarium
      volumes:
        - name: cluster
          secret:
            secretName: raftarium
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: ["ReadWriteOnce"]
        resources:
          requests:
            storage: 10Gi
