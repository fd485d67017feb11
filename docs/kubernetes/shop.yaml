# The program is described in docs/guide/kubernetes.md.
apiVersion: v1
kind: Service
metadata:
  name: shop
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: { app: shop }
  ports:
    - { name: mosaik, port: 4747 }
    - { name: metrics, port: 9464 }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: shop
spec:
  maxUnavailable: 1
  selector:
    matchLabels: { app: shop }
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: shop
spec:
  serviceName: shop
  replicas: 3
  podManagementPolicy: Parallel
  selector:
    matchLabels: { app: shop }
  template:
    metadata:
      labels: { app: shop }
    spec:
      # The group of the image's user, which has to write to the volume.
      securityContext: { fsGroup: 1000 }
      containers:
        - name: shop
          image: registry.example.org/shop:1
          env:
            - { name: SHOP_SERVICE, value: shop }
            # A majority of the replicas.
            - { name: SHOP_FOUNDERS, value: "2" }
            - name: SHOP_SECRET
              valueFrom:
                secretKeyRef: { name: shop, key: secret }
            - name: SHOP_GROUP_KEY
              valueFrom:
                secretKeyRef: { name: shop, key: group-key }
          ports:
            - { name: mosaik, containerPort: 4747 }
            - { name: metrics, containerPort: 9464 }
          resources:
            requests: { cpu: 250m, memory: 512Mi }
          startupProbe:
            httpGet: { path: /healthz, port: metrics }
            periodSeconds: 5
            timeoutSeconds: 5
            failureThreshold: 60
          livenessProbe:
            httpGet: { path: /healthz, port: metrics }
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: { path: /readyz, port: metrics }
            periodSeconds: 5
            timeoutSeconds: 5
          volumeMounts:
            - { name: data, mountPath: /data }
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: { storage: 10Gi }
