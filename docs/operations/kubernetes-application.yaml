# An application that embeds pekko-raft. docs/operations/kubernetes.md has its application.conf.
apiVersion: v1
kind: Service
metadata: { name: shop, labels: { app: shop } }
spec: # gives each pod a name that it keeps; members have to find each other before they are ready
  clusterIP: None
  publishNotReadyAddresses: true
  selector: { app: shop }
  ports: [{ name: remoting, port: 2551 }]
---
apiVersion: v1
kind: Service
metadata: { name: shop-http, labels: { app: shop } }
spec:
  selector: { app: shop }
  ports: [{ name: http, port: 8080 }]
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: shop, labels: { app: shop } }
spec:
  serviceName: shop
  replicas: 3 # at least as many as pekko-raft.node.members lists; further pods are clients
  podManagementPolicy: Parallel # no pod is ready before a majority of the listed ones is there
  minReadySeconds: 10 # a rollout stops the next pod only after this one has stayed ready for so long
  selector: { matchLabels: { app: shop } }
  template:
    metadata: { labels: { app: shop } }
    spec:
      terminationGracePeriodSeconds: 60
      securityContext: { runAsNonRoot: true, runAsUser: 10001, runAsGroup: 10001, fsGroup: 10001, fsGroupChangePolicy: OnRootMismatch }
      affinity:
        podAntiAffinity: # keeps all pods off the machines of the members, and so the members apart
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchExpressions: [{ key: statefulset.kubernetes.io/pod-name, operator: In, values: [shop-0, shop-1, shop-2] }]
      containers:
        - name: shop
          image: shop:latest # yours
          env:
            - { name: POD_NAME, valueFrom: { fieldRef: { fieldPath: metadata.name } } }
            - { name: JAVA_TOOL_OPTIONS, value: "-XX:+UseG1GC -XX:MaxRAMPercentage=50 -XX:+ExitOnOutOfMemoryError" }
          ports: [{ name: remoting, containerPort: 2551 }, { name: management, containerPort: 7626 }, { name: http, containerPort: 8080 }]
          startupProbe: { httpGet: { path: /alive, port: management }, periodSeconds: 2, failureThreshold: 150 }
          livenessProbe: { httpGet: { path: /alive, port: management }, periodSeconds: 10, timeoutSeconds: 5, failureThreshold: 6 }
          readinessProbe: { httpGet: { path: /ready, port: management }, periodSeconds: 2, timeoutSeconds: 2 }
          resources: { requests: { cpu: "1", memory: 2Gi }, limits: { memory: 2Gi } }
          volumeMounts: [{ name: data, mountPath: /data }]
  volumeClaimTemplates:
    - metadata: { name: data }
      spec: { accessModes: [ReadWriteOncePod], resources: { requests: { storage: 10Gi } } }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: { name: shop }
spec:
  maxUnavailable: 1
  selector: { matchLabels: { app: shop } }
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: { name: shop }
spec: # who speaks to port 2551 can change everything: only the application and the command raft do
  podSelector: { matchLabels: { app: shop } }
  policyTypes: [Ingress]
  ingress:
    # All ports: the processes' own connections take any free one.
    - { from: [{ podSelector: { matchExpressions: [{ key: app, operator: In, values: [shop, shop-raft] }] } }] }
    - { ports: [{ port: 8080 }] }
