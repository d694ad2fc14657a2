apiVersion: kubevirt.io/v1
kind: VirtualMachine
metadata:
  name: web
  namespace: default
  uid: 5a0e
  resourceVersion: "17"
  labels: {app: shop}
  annotations: {siterecovery.trilio.io/run-strategy: Always}
spec:
  runStrategy: Halted
  template:
    metadata:
      labels: {app: shop}
      annotations:
        k8s.v1.cni.cncf.io/networks: production
        network.kubevirt.io/addresses: "{}"
        vm.kubevirt.io/os: linux
    spec:
      priorityClassName: very-important
      resourceClaims: [{name: gpu, resourceClaimName: gpu-1}]
      domain:
        firmware: {uuid: 11d4, serial: S-1, bootloader: {efi: {}}}
        devices:
          hostDevices: [{name: card, deviceName: vendor/virtual-function}]
          disks: [{name: root, disk: {bus: virtio}}, {name: dump, disk: {}}, {name: cd, cdrom: {}}]
          interfaces:
            - {name: lan, macAddress: "02:00:00:00:00:01", model: virtio, bridge: {}, ports: [{port: 80}]}
            - {name: backup, sriov: {}}
      networks:
        - {name: lan, multus: {networkName: production}}
        - {name: backup, multus: {networkName: backup}}
      volumes:
        - {name: root, dataVolume: {name: web-root}}
        - {name: cd, dataVolume: {name: installer}}
        - {name: dump, memoryDump: {claimName: web-dump}}
