# With the DRBD Operator, this replaces the end of scenarios.yaml, from compareReplicas on.
timeoutSeconds: 1800
image: stack.local/pause:1
vms:
  - name: operator
    storageClass: ${CLASS}
    layout: drbd-operator
