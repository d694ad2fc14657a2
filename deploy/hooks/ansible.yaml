# A job hook that runs an Ansible playbook: {name: dns, job: {cronJob: production/switch-dns}}
# Apply it at both sites. Mount an inventory and SSH key like the playbook if it manages other hosts.
apiVersion: v1
kind: ConfigMap
metadata:
  name: switch-dns
  namespace: production
data:
  playbook.yaml: |
    - name: Point the shop's name at the site that runs it
      hosts: localhost
      connection: local
      gather_facts: false
      tasks:
        # A hook may run twice, so it sets a value instead of changing one.
        - name: Set the record
          ansible.builtin.uri:
            url: "{{ lookup('env', 'DNS_API') }}/records/shop"
            method: PUT
            body_format: json
            body:
              cname: "shop.{{ lookup('env', 'RECOVERY_TARGET') }}.example.com"
            status_code: [200, 204]
---
apiVersion: batch/v1
kind: CronJob
metadata:
  name: switch-dns
  namespace: production
  annotations:
    siterecovery.trilio.io/hook-for: prod/shop
spec:
  # It never runs by its schedule.
  suspend: true
  schedule: "@yearly"
  jobTemplate:
    spec:
      template:
        metadata:
          # The sidecar of a service mesh would keep the Job from ending.
          labels: {sidecar.istio.io/inject: "false"}
          annotations: {linkerd.io/inject: disabled}
        spec:
          restartPolicy: Never
          automountServiceAccountToken: false
          # The pod meets the Restricted Pod Security Standard. On OpenShift, remove runAsUser.
          securityContext:
            runAsNonRoot: true
            runAsUser: 1000
            seccompProfile: {type: RuntimeDefault}
          containers:
            - name: ansible
              image: ghcr.io/ansible-community/community-ee-base:latest
              command: [ansible-playbook, /playbooks/playbook.yaml]
              # Without a request, the hook gets almost no CPU on a node where VMs are booting.
              resources: {requests: {cpu: 250m}}
              securityContext:
                allowPrivilegeEscalation: false
                capabilities: {drop: [ALL]}
              env:
                - {name: DNS_API, value: "https://dns.example.com"}
              volumeMounts:
                - {name: playbooks, mountPath: /playbooks}
          volumes:
            - {name: playbooks, configMap: {name: switch-dns}}
