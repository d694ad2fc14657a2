# It runs as the namespace's default ServiceAccount, which gets its rights from linstor-csi.yaml.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: snapshot-controller
spec:
  selector:
    matchLabels:
      app.kubernetes.io/name: snapshot-controller
  template:
    metadata:
      labels:
        app.kubernetes.io/name: snapshot-controller
    spec:
      containers:
        - name: controller
          image: stack.local/snapshot-controller:1
          args: [--feature-gates=CSIVolumeGroupSnapshot=true]
