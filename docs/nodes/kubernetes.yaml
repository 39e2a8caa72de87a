# Three nodes on three machines. Change the password in the Secret, and put an image built from the Dockerfile
# into the StatefulSet. Clients connect to the Service `raftarium-clients`, and their pods need the label
# `raftarium-client: "true"`. docs/nodes.md has the steps for a restart and for a lost volume. Tests check this
# file, but it has not run under Kubernetes.
apiVersion: v1
kind: Secret
metadata:
  name: raftarium
stringData:
  cluster.toml: |
    data = "/data"
    password = "change-me"
    quota_mib = 512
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
# Gives each pod its DNS name.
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
# Sends clients only to nodes that are ready.
apiVersion: v1
kind: Service
metadata:
  name: raftarium-clients
spec:
  selector:
    app: raftarium
  ports:
    - name: redis
      port: 6379
    - name: http
      port: 8001
---
# No port is encrypted, so only nodes and clients may connect. If your network plugin ignores this policy, or
# others can read the traffic, follow "Encryption" in docs/nodes.md, and delete RAFTARIUM_TRUSTED_NETWORK below.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: raftarium
spec:
  podSelector:
    matchLabels:
      app: raftarium
  policyTypes: ["Ingress"]
  ingress:
    - from:
        - podSelector:
            matchLabels:
              app: raftarium
      ports:
        - port: 9001
        - port: 6379
        - port: 8001
    # Prometheus needs this label, too. For pods of other namespaces, add a `namespaceSelector` beside `podSelector`.
    - from:
        - podSelector:
            matchLabels:
              raftarium-client: "true"
      ports:
        - port: 6379
        - port: 8001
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
  # All start at once: a new cluster has no leader before all its nodes run.
  podManagementPolicy: Parallel
  # With `Parallel`, a rolling update would delete a pod even while another is down.
  updateStrategy:
    type: OnDelete
  selector:
    matchLabels:
      app: raftarium
  template:
    metadata:
      labels:
        app: raftarium
    spec:
      # The node hands over its leadership, and waits up to 25 seconds for a client's pipeline.
      terminationGracePeriodSeconds: 30
      enableServiceLinks: false
      automountServiceAccountToken: false
      # Two nodes on one machine would fail together.
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels:
                  app: raftarium
      # The user in the Dockerfile. A new volume belongs to root, so the node needs `fsGroup` to write to it.
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: node
          image: example.org/raftarium:latest
          # The list has the node number of each pod, beginning with raftarium-0.
          command: ["sh", "-c", "set -- 1 2 3; shift ${HOSTNAME##*-}; exec raftarium node --cluster /etc/raftarium/cluster.toml --node $1"]
          env:
            # The NetworkPolicy keeps everyone else away from the ports.
            - name: RAFTARIUM_TRUSTED_NETWORK
              value: "1"
          ports:
            - name: redis
              containerPort: 6379
            - name: http
              containerPort: 8001
            - name: raft
              containerPort: 9001
          # A node needs memory for its store, its log, its tape and its clients. Raise this with `quota_mib`.
          resources:
            requests:
              cpu: 500m
              memory: 2Gi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: ["ALL"]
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
            timeoutSeconds: 5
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
