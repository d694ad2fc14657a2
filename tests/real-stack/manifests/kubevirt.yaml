apiVersion: apps/v1
kind: Deployment
metadata:
  name: virt-operator
  namespace: kubevirt
spec:
  selector:
    matchLabels:
      kubevirt.io: virt-operator
  template:
    metadata:
      labels:
        kubevirt.io: virt-operator
        prometheus.kubevirt.io: "true"
    spec:
      serviceAccountName: kubevirt-operator
      containers:
        - name: virt-operator
          image: stack.local/virt-operator:v1.9.0
          command: [virt-operator, --port, "8443"]
          ports:
            - {name: metrics, containerPort: 8443}
            - {name: webhooks, containerPort: 8444}
          env:
            - {name: VIRT_OPERATOR_IMAGE, value: "stack.local/virt-operator:v1.9.0"}
            - {name: KUBEVIRT_VERSION, value: v1.9.0}
            # A node then has only one large image to import.
            - {name: VIRT_HANDLER_IMAGE, value: "stack.local/virt-launcher:v1.9.0"}
          volumeMounts:
            - {name: certificates, mountPath: /etc/virt-operator/certificates}
      volumes:
        - name: certificates
          secret: {secretName: kubevirt-operator-certs, optional: true}
---
apiVersion: kubevirt.io/v1
kind: KubeVirt
metadata:
  name: kubevirt
  namespace: kubevirt
spec:
  imagePullPolicy: IfNotPresent
  infra:
    replicas: 1
  configuration:
    developerConfiguration:
      useEmulation: true
      disabledFeatureGates: [ImageVolume, Template]
    commonInstancetypesDeployment:
      enabled: false
