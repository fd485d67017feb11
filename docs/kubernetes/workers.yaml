# Nodes that store no data, in the network of shop.yaml.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: shop-workers
spec:
  replicas: 3
  selector:
    matchLabels: { app: shop-workers }
  template:
    metadata:
      labels: { app: shop-workers }
    spec:
      containers:
        - name: worker
          image: registry.example.org/shop:1
          command: [node, worker.ts]
          env:
            - { name: SHOP_SERVICE, value: shop }
            - name: SHOP_SECRET
              valueFrom:
                secretKeyRef: { name: shop, key: secret }
          ports:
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
