apiVersion: storage.k8s.io/v1
kind: CSIDriver
metadata:
  name: linstor.csi.linbit.com
spec:
  attachRequired: true
  podInfoOnMount: true
---
# The driver's own rights are not under test.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: linstor-csi
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: cluster-admin}
subjects:
  - kind: ServiceAccount
    name: default
    namespace: ${NAMESPACE}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: linstor-csi-controller
spec:
  selector:
    matchLabels:
      app.kubernetes.io/component: linstor-csi-controller
  template:
    metadata:
      labels:
        app.kubernetes.io/component: linstor-csi-controller
    spec:
      containers:
        - name: driver
          image: stack.local/linstor-csi:1
          args:
            - --csi-endpoint=unix:///csi/csi.sock
            - --property-namespace=Aux/topology
            - --label-by-storage-pool=false
            - --linstor-endpoint=${URL}
            - --enable-consistency-groups
          volumeMounts: &socket
            - {name: socket, mountPath: /csi}
        - name: attacher
          image: stack.local/csi-attacher:1
          args: [--csi-address=/csi/csi.sock, --timeout=1m]
          volumeMounts: *socket
        - name: provisioner
          image: stack.local/csi-provisioner:1
          args: [--csi-address=/csi/csi.sock, --timeout=3m, --default-fstype=ext4, --extra-create-metadata]
          volumeMounts: *socket
        - name: snapshotter
          image: stack.local/csi-snapshotter:1
          args:
            - --csi-address=/csi/csi.sock
            - --timeout=1m
            - --extra-create-metadata
            - --feature-gates=CSIVolumeGroupSnapshot=true
          volumeMounts: *socket
        - name: resizer
          image: stack.local/csi-resizer:1
          args: [--csi-address=/csi/csi.sock, --timeout=1m, --handle-volume-inuse-error=false]
          volumeMounts: *socket
      volumes:
        - {name: socket, emptyDir: {}}
---
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: linstor-csi-node
spec:
  selector:
    matchLabels:
      app.kubernetes.io/component: linstor-csi-node
  template:
    metadata:
      labels:
        app.kubernetes.io/component: linstor-csi-node
    spec:
      automountServiceAccountToken: false
      priorityClassName: system-node-critical
      tolerations:
        - {key: siterecovery.trilio.io/not-ready, operator: Exists}
      containers:
        - name: driver
          image: stack.local/linstor-csi:1
          args:
            - --csi-endpoint=unix:///csi/csi.sock
            - --property-namespace=Aux/topology
            - --label-by-storage-pool=false
            - --linstor-endpoint=${URL}
            - --node=$(NODE)
          env:
            - name: NODE
              valueFrom:
                fieldRef: {fieldPath: spec.nodeName}
          securityContext:
            privileged: true
          volumeMounts:
            - {name: socket, mountPath: /csi}
            - {name: kubelet, mountPath: /var/lib/kubelet, mountPropagation: Bidirectional}
            - {name: dev, mountPath: /dev}
        - name: registrar
          image: stack.local/linstor-csi:1
          command:
            - csi-node-driver-registrar
            - --csi-address=/csi/csi.sock
            - --kubelet-registration-path=/var/lib/kubelet/plugins/linstor.csi.linbit.com/csi.sock
          volumeMounts:
            - {name: socket, mountPath: /csi}
            - {name: registry, mountPath: /registration}
      volumes:
        - name: socket
          hostPath: {path: /var/lib/kubelet/plugins/linstor.csi.linbit.com, type: DirectoryOrCreate}
        - name: kubelet
          hostPath: {path: /var/lib/kubelet}
        - name: registry
          hostPath: {path: /var/lib/kubelet/plugins_registry}
        - name: dev
          hostPath: {path: /dev}
