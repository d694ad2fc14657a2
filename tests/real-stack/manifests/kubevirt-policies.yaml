# virt-launcher insists on a cpuset, which a kernel with one processor does not have.
apiVersion: admissionregistration.k8s.io/v1beta1
kind: MutatingAdmissionPolicy
metadata:
  name: cpuset
spec:
  matchConstraints:
    objectSelector:
      matchLabels:
        kubevirt.io: virt-launcher
    resourceRules:
      - {apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods]}
  reinvocationPolicy: Never
  mutations:
    - patchType: ApplyConfiguration
      applyConfiguration:
        expression: |
          Object{spec: Object.spec{
            volumes: [Object.spec.volumes{
              name: "cpuset",
              hostPath: Object.spec.volumes.hostPath{path: "/share/cpuset"}
            }],
            containers: [Object.spec.containers{
              name: "compute",
              volumeMounts: [Object.spec.containers.volumeMounts{name: "cpuset", mountPath: "/sys/fs/cgroup"}]
            }]
          }}
---
apiVersion: admissionregistration.k8s.io/v1beta1
kind: MutatingAdmissionPolicyBinding
metadata:
  name: cpuset
spec:
  policyName: cpuset
---
# The copies of a test failover ask for masquerade, but the nodes' kernel has no NAT for nftables.
apiVersion: admissionregistration.k8s.io/v1beta1
kind: MutatingAdmissionPolicy
metadata:
  name: no-masquerade
spec:
  matchConstraints:
    resourceRules:
      - {apiGroups: [kubevirt.io], apiVersions: [v1], operations: [CREATE], resources: [virtualmachines]}
  matchConditions:
    - name: masquerades
      expression: object.spec.template.spec.domain.devices.?interfaces[0].masquerade.hasValue()
  reinvocationPolicy: Never
  mutations:
    - patchType: JSONPatch
      jsonPatch:
        expression: |
          [JSONPatch{
            op: "move",
            from: "/spec/template/spec/domain/devices/interfaces/0/masquerade",
            path: "/spec/template/spec/domain/devices/interfaces/0/bridge"
          }]
---
apiVersion: admissionregistration.k8s.io/v1beta1
kind: MutatingAdmissionPolicyBinding
metadata:
  name: no-masquerade
spec:
  policyName: no-masquerade
