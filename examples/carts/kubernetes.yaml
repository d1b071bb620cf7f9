# The carts, with src/main/resources/kubernetes.conf. docs/operations/kubernetes.md explains this file,
# and how to create the Secret carts-secret.
# The pods become ready when you have formed the groups, once and by hand: kubectl exec -it carts-0 -- raft init
apiVersion: v1
kind: Service
metadata: { name: carts, labels: { app: carts } }
spec: # Cluster Bootstrap and the members have to find the pods before those are ready
  clusterIP: None
  publishNotReadyAddresses: true
  selector: { app: carts }
  ports: [{ name: remoting, port: 2551 }]
---
apiVersion: v1
kind: Service
metadata: { name: carts-http, labels: { app: carts } }
spec:
  selector: { app: carts }
  ports: [{ name: http, port: 8080 }]
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: carts, labels: { app: carts } }
spec:
  serviceName: carts
  replicas: 3 # at least as many as pekko-raft.node.members lists; further pods are clients
  podManagementPolicy: Parallel # no pod is ready before a majority of the listed ones is there
  updateStrategy: { type: OnDelete, rollingUpdate: null } # run ./roll-out after a change: RollingUpdate can stop a member while another is down
  minReadySeconds: 10 # a rollout stops the next pod only after this one has stayed ready for so long
  selector: { matchLabels: { app: carts } }
  template:
    metadata:
      labels: { app: carts }
      annotations: { prometheus.io/scrape: "true", prometheus.io/port: "8080", prometheus.io/path: /metrics }
    spec:
      terminationGracePeriodSeconds: 60
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: { type: RuntimeDefault }
      affinity:
        podAntiAffinity: # keeps all pods off the machines of the members, and so the members apart
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchExpressions: [{ key: statefulset.kubernetes.io/pod-name, operator: In, values: [carts-0, carts-1, carts-2] }]
      containers:
        - name: carts
          image: carts:latest # yours
          command: [java, "-XX:+UseG1GC", "-XX:MaxRAMPercentage=50", "-XX:+ExitOnOutOfMemoryError", "-XX:SharedArchiveFile=/app/classes.jsa", "-Dconfig.resource=kubernetes.conf", carts.Main]
          env:
            - { name: POD_NAME, valueFrom: { fieldRef: { fieldPath: metadata.name } } }
            - { name: POD_NAMESPACE, valueFrom: { fieldRef: { fieldPath: metadata.namespace } } }
            - { name: POD_IP, valueFrom: { fieldRef: { fieldPath: status.podIP } } }
            - { name: PEKKO_RAFT_SECRET, valueFrom: { secretKeyRef: { name: carts-secret, key: secret } } }
          ports: [{ name: remoting, containerPort: 2551 }, { name: management, containerPort: 7626 }, { name: http, containerPort: 8080 }]
          startupProbe: { httpGet: { path: /alive, port: management }, periodSeconds: 2, failureThreshold: 150 }
          livenessProbe: { httpGet: { path: /alive, port: management }, periodSeconds: 10, timeoutSeconds: 5, failureThreshold: 6 }
          readinessProbe: { httpGet: { path: /ready, port: management }, periodSeconds: 2, timeoutSeconds: 2 }
          resources: { requests: { cpu: "1", memory: 2Gi }, limits: { memory: 2Gi } }
          lifecycle: { preStop: { exec: { command: [sleep, "5"] } } } # until the Service sends no more requests
          securityContext: { allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: { drop: [ALL] } }
          volumeMounts: [{ name: data, mountPath: /data }, { name: tmp, mountPath: /tmp }]
      volumes:
        - { name: tmp, emptyDir: {} } # RocksDB unpacks its native library there
  volumeClaimTemplates:
    - metadata: { name: data }
      spec: { accessModes: [ReadWriteOncePod], resources: { requests: { storage: 10Gi } } }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: { name: carts }
spec:
  maxUnavailable: 1
  selector: { matchLabels: { app: carts } }
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: { name: carts }
spec: # only the application and its backups may reach remoting and Pekko Management, which has no TLS here
  podSelector: { matchLabels: { app: carts } }
  policyTypes: [Ingress]
  ingress:
    # All ports: the processes' own connections take any free one.
    - { from: [{ podSelector: { matchExpressions: [{ key: app, operator: In, values: [carts, carts-backup] }] } }] }
    - { ports: [{ port: 8080 }] }
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: { name: carts-backups }
spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 50Gi } } }
---
apiVersion: batch/v1
kind: CronJob
metadata: { name: carts-backup }
spec:
  schedule: "0 * * * *"
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 2
      template:
        metadata: { labels: { app: carts-backup } }
        spec:
          restartPolicy: Never
          securityContext:
            runAsNonRoot: true
            runAsUser: 10001
            runAsGroup: 10001
            fsGroup: 10001
            fsGroupChangePolicy: OnRootMismatch
            seccompProfile: { type: RuntimeDefault }
          affinity:
            podAffinity: # the first job decides the zone of the backups' volume, which a restore mounts with that of carts-0
              preferredDuringSchedulingIgnoredDuringExecution:
                - weight: 100
                  podAffinityTerm:
                    topologyKey: topology.kubernetes.io/zone
                    labelSelector: { matchLabels: { statefulset.kubernetes.io/pod-name: carts-0 } }
          containers:
            - name: backup
              image: carts:latest # yours
              env:
                - { name: PEKKO_RAFT_SECRET, valueFrom: { secretKeyRef: { name: carts-secret, key: secret } } }
              command:
                - sh
                - -c
                - | # any member will do, but it answers only under its IP address
                  for pod in carts-0 carts-1 carts-2; do
                    found=$(getent hosts $pod.carts) && POD_IP=${found%% *} raft backup /backups --keep 24 && exit
                  done
                  exit 1
              resources: { requests: { cpu: 250m, memory: 768Mi }, limits: { memory: 768Mi } }
              securityContext: { allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: { drop: [ALL] } }
              volumeMounts: [{ name: backups, mountPath: /backups }, { name: tmp, mountPath: /tmp }]
          volumes:
            - { name: backups, persistentVolumeClaim: { claimName: carts-backups } }
            - { name: tmp, emptyDir: {} }
