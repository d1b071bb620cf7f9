# Three servers of pekko-raft. docs/operations/kubernetes.md says how to use and to change this.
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
  minReadySeconds: 10 # a rollout stops the next pod only after this one has stayed ready for so long
  selector: { matchLabels: { app: raft } }
  template:
    metadata: { labels: { app: raft } }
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
            - { name: PEKKO_RAFT_JOIN, value: "true" } # only raft init forms the group, so lost volumes never do
            - { name: PEKKO_RAFT_DATA_DIR, value: /data/raft }
            - { name: PEKKO_RAFT_BIND_HOST, value: 0.0.0.0 }
            - { name: PEKKO_RAFT_HTTP_HOST, value: 0.0.0.0 }
            - { name: PEKKO_RAFT_HTTP_PORT, value: "8080" }
            - { name: PEKKO_RAFT_HTTP_TOKEN_FILE, value: /run/secrets/raft/token }
            - { name: PEKKO_RAFT_HTTP_CHANGE_MEMBERS, value: "true" } # asked with the token
          ports: [{ name: members, containerPort: 2551 }, { name: http, containerPort: 8080 }]
          startupProbe: { httpGet: { path: /alive, port: http }, periodSeconds: 2, failureThreshold: 150 }
          livenessProbe: { httpGet: { path: /alive, port: http }, periodSeconds: 10, timeoutSeconds: 5, failureThreshold: 6 }
          readinessProbe: { httpGet: { path: /ready, port: http }, periodSeconds: 2, timeoutSeconds: 2 }
          resources: { requests: { cpu: "1", memory: 1Gi }, limits: { memory: 1Gi } }
          securityContext: { allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: { drop: [ALL] } }
          volumeMounts:
            - { name: data, mountPath: /data }
            - { name: token, mountPath: /run/secrets/raft, readOnly: true }
            - { name: tmp, mountPath: /tmp }
      volumes:
        - { name: token, secret: { secretName: raft-token } }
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
spec: # who speaks to port 2551 can change everything: only the nodes themselves do
  podSelector: { matchLabels: { app: raft } }
  policyTypes: [Ingress]
  ingress:
    # All ports: the members' own connections, and the answers to raft --member, take any free one.
    - { from: [{ podSelector: { matchLabels: { app: raft } } }] }
    - { ports: [{ port: 8080 }] }
