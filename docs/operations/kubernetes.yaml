# Three servers of pekko-raft. docs/operations/kubernetes.md says how to use and to change this,
# and how to create the Secrets raft-secret and raft-token.
apiVersion: v1
kind: ConfigMap
metadata: { name: raft, labels: { app: raft } }
data: # read by the servers at their start
  raft.conf: |
    pekko-raft.backup.fetched-every = 1 hour # The schedule of the CronJob, for the alert RaftBackupOverdue.
---
apiVersion: v1
kind: Service
metadata: { name: raft, labels: { app: raft } }
spec: # gives each pod a name that it keeps; members have to find each other before they are ready
  clusterIP: None
  publishNotReadyAddresses: true
  selector: { app: raft }
  ports: [{ name: members, port: 2551 }]
---
apiVersion: v1
kind: Service
metadata: { name: raft-http, labels: { app: raft } }
spec:
  selector: { app: raft }
  ports: [{ name: http, port: 8080 }]
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: raft, labels: { app: raft } }
spec:
  serviceName: raft
  replicas: 3 # as many as PEKKO_RAFT_MEMBERS lists
  podManagementPolicy: Parallel # no node is ready before a majority is there
  updateStrategy: { type: OnDelete, rollingUpdate: null } # run ./roll-out after a change: RollingUpdate can stop a member while another is down
  minReadySeconds: 10 # a rollout stops the next pod only after this one has stayed ready for so long
  selector: { matchLabels: { app: raft } }
  template:
    metadata:
      labels: { app: raft }
      annotations: { prometheus.io/scrape: "true", prometheus.io/port: "8080", prometheus.io/path: /metrics } # Prometheus needs the token
    spec:
      terminationGracePeriodSeconds: 60
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: { type: RuntimeDefault }
      topologySpreadConstraints:
        - { maxSkew: 1, topologyKey: kubernetes.io/hostname, whenUnsatisfiable: ScheduleAnyway, labelSelector: { matchLabels: { app: raft } } }
      containers:
        - name: node
          image: pekko-raft:latest # yours
          env:
            - { name: PEKKO_RAFT_NODE_ID, valueFrom: { fieldRef: { fieldPath: metadata.name } } }
            - { name: PEKKO_RAFT_MEMBERS, value: "raft-0@raft-0.raft:2551/8080,raft-1@raft-1.raft:2551/8080,raft-2@raft-2.raft:2551/8080" }
            - { name: PEKKO_RAFT_JOIN, value: "true" } # lets a pod with an empty volume join after a restore, or when you add it to the list
            - { name: PEKKO_RAFT_DATA_DIR, value: /data/raft }
            - { name: PEKKO_RAFT_BIND_HOST, value: 0.0.0.0 }
            - { name: PEKKO_RAFT_HTTP_HOST, value: 0.0.0.0 }
            - { name: PEKKO_RAFT_HTTP_PORT, value: "8080" }
            - { name: PEKKO_RAFT_HTTP_TOKEN_FILE, value: /run/secrets/raft/token }
            - { name: PEKKO_RAFT_HTTP_CHANGE_MEMBERS, value: "true" } # asked with the token
            - { name: PEKKO_RAFT_CONFIG, value: /etc/raft/raft.conf }
            - { name: PEKKO_RAFT_SECRET, valueFrom: { secretKeyRef: { name: raft-secret, key: secret } } }
          ports: [{ name: members, containerPort: 2551 }, { name: http, containerPort: 8080 }]
          startupProbe: { httpGet: { path: /alive, port: http }, periodSeconds: 2, failureThreshold: 150 }
          livenessProbe: { httpGet: { path: /alive, port: http }, periodSeconds: 10, timeoutSeconds: 5, failureThreshold: 6 }
          readinessProbe: { httpGet: { path: /ready, port: http }, periodSeconds: 2, timeoutSeconds: 2 }
          resources: { requests: { cpu: "1", memory: 1Gi }, limits: { memory: 1Gi } }
          lifecycle: { preStop: { exec: { command: [sleep, "5"] } } } # until the Service sends no more requests
          securityContext: { allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: { drop: [ALL] } }
          volumeMounts:
            - { name: data, mountPath: /data }
            - { name: token, mountPath: /run/secrets/raft, readOnly: true }
            - { name: config, mountPath: /etc/raft, readOnly: true }
            - { name: tmp, mountPath: /tmp }
      volumes:
        - { name: token, secret: { secretName: raft-token } }
        - { name: config, configMap: { name: raft } }
        - { name: tmp, emptyDir: {} }
  volumeClaimTemplates:
    - metadata: { name: data }
      spec: { accessModes: [ReadWriteOncePod], resources: { requests: { storage: 10Gi } } }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: { name: raft }
spec:
  maxUnavailable: 1
  selector: { matchLabels: { app: raft } }
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: { name: raft }
spec: # only the servers and their backups may reach remoting
  podSelector: { matchLabels: { app: raft } }
  policyTypes: [Ingress]
  ingress:
    # All ports: the members' own connections, and the answers to raft --member, take any free one.
    - { from: [{ podSelector: { matchExpressions: [{ key: app, operator: In, values: [raft, raft-backup] }] } }] }
    - { ports: [{ port: 8080 }] }
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: { name: raft-backups }
spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 50Gi } } }
---
apiVersion: batch/v1
kind: CronJob
metadata: { name: raft-backup }
spec:
  schedule: "0 * * * *"
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 2
      template:
        metadata: { labels: { app: raft-backup } }
        spec:
          restartPolicy: Never
          enableServiceLinks: false
          securityContext:
            runAsNonRoot: true
            runAsUser: 10001
            runAsGroup: 10001
            fsGroup: 10001
            fsGroupChangePolicy: OnRootMismatch
            seccompProfile: { type: RuntimeDefault }
          affinity:
            podAffinity: # the first job decides the zone of the backups' volume, which a restore mounts with that of raft-0
              preferredDuringSchedulingIgnoredDuringExecution:
                - weight: 100
                  podAffinityTerm:
                    topologyKey: topology.kubernetes.io/zone
                    labelSelector: { matchLabels: { statefulset.kubernetes.io/pod-name: raft-0 } }
          containers:
            - name: backup
              image: pekko-raft:latest # yours
              env:
                - { name: PEKKO_RAFT_SECRET, valueFrom: { secretKeyRef: { name: raft-secret, key: secret } } }
              command:
                - sh
                - -c
                - | # any member will do
                  for pod in raft-0 raft-1 raft-2; do
                    raft backup /backups --keep 24 --member $pod.raft:2551 && exit
                  done
                  exit 1
              resources: { requests: { cpu: 250m, memory: 768Mi }, limits: { memory: 768Mi } }
              securityContext: { allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: { drop: [ALL] } }
              volumeMounts:
                - { name: backups, mountPath: /backups }
                - { name: tmp, mountPath: /tmp }
          volumes:
            - { name: backups, persistentVolumeClaim: { claimName: raft-backups } }
            - { name: tmp, emptyDir: {} }
