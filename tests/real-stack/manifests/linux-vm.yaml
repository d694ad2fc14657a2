apiVersion: kubevirt.io/v1
kind: VirtualMachine
metadata:
  name: ${NAME}
spec:
  runStrategy: Always
  dataVolumeTemplates:
    - metadata:
        name: ${NAME}-root
      spec:
        source: {http: {url: "http://10.77.0.1:8000/linux.qcow2"}}
        storage:
          storageClassName: ${CLASS}
          resources:
            requests: {storage: 64Mi}
    - metadata:
        name: ${NAME}-data
      spec:
        source: {blank: {}}
        storage:
          storageClassName: ${CLASS}
          resources:
            requests: {storage: 32Mi}
  template:
    spec:
      terminationGracePeriodSeconds: 120
      domain:
        cpu: {model: Nehalem}
        memory: {guest: 192Mi}
        devices:
          autoattachGraphicsDevice: false
          autoattachMemBalloon: false
          interfaces:
            - {name: default, bridge: {}}
          # The guest expects them in this order.
          disks:
            - {name: root, disk: {bus: virtio}}
            - {name: data, disk: {bus: virtio}}
            - {name: cloudinit, disk: {bus: virtio}}
      networks:
        - {name: default, pod: {}}
      volumes:
        - name: root
          dataVolume:
            name: ${NAME}-root
        - name: data
          dataVolume:
            name: ${NAME}-data
        - name: cloudinit
          cloudInitNoCloud:
            secretRef:
              name: ${NAME}-cloudinit
---
apiVersion: v1
kind: Secret
metadata:
  name: ${NAME}-cloudinit
stringData:
  userdata: |
    #!/bin/sh
    hostname ${NAME}
