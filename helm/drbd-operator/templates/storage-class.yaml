# The class of the frontend PVCs. The operator creates their volumes itself.
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata:
  name: drbd-frontend
  labels: {{- include "drbd-operator.labels" . | nindent 4 }}
provisioner: kubernetes.io/no-provisioner
reclaimPolicy: Retain
volumeBindingMode: Immediate
