apiVersion: kubevirt.io/v1
kind: VirtualMachine
metadata:
  name: web
  namespace: dr-test-isolated
  labels: {app: shop, siterecovery.trilio.io/test-failover: uid-1}
spec:
  runStrategy: Always
  template:
    metadata:
      labels: {app: shop}
      annotations: {vm.kubevirt.io/os: linux}
    spec:
      domain:
        firmware: {uuid: 11d4, bootloader: {efi: {}}}
        devices:
          disks: [{name: root, disk: {bus: virtio}}]
          interfaces:
            - {name: lan, model: virtio, masquerade: {}}
      networks:
        - {name: lan, pod: {}}
      volumes:
        - {name: root, persistentVolumeClaim: {claimName: web-root}}
