apiVersion: apps/v1
kind: Deployment
metadata:
  name: linstor-controller
spec:
  selector:
    matchLabels:
      app.kubernetes.io/component: linstor-controller
  template:
    metadata:
      labels:
        app.kubernetes.io/component: linstor-controller
    spec:
      containers:
        - name: controller
          image: stack.local/linstor-controller:1
          readinessProbe:
            tcpSocket: {port: 3370}
---
apiVersion: v1
kind: Service
metadata:
  name: linstor-controller
spec:
  # The sites have no DNS, so they need a fixed address.
  clusterIP: ${ADDRESS}
  selector:
    app.kubernetes.io/component: linstor-controller
  ports:
    - {name: api, port: 3370}
