{{- if eq ((.Values.holder).priorityClassName | default "") "drbd-holder" }}
apiVersion: scheduling.k8s.io/v1
kind: PriorityClass
metadata:
  name: drbd-holder
  labels: {{- include "drbd-operator.labels" . | nindent 4 }}
description: Holder pods keep the disks of VMs attached. No workload preempts them, and they preempt none.
# The highest value below the system classes.
value: 1000000000
preemptionPolicy: Never
{{- end }}
