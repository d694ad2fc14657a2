# Makes kustomize apply namePrefix and nameSuffix to the VM names in ProtectionGroups. Add to your kustomization.yaml:
#   configurations: [kustomize-names.yaml]
nameReference:
  - kind: VirtualMachine
    group: kubevirt.io
    fieldSpecs:
      - kind: ProtectionGroup
        path: spec/virtualMachines/name
  - kind: ProtectionGroup
    fieldSpecs:
      - kind: Failover
        path: spec/protectionGroup
