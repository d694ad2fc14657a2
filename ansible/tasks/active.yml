---
# Waits until the agents of both sites have reported, which proves that they reach the broker. In: clusters, kubeconfigs, broker.
- name: Wait for the node agents to start
  ansible.builtin.include_tasks: pods.yml
  vars:
    kubeconfig: "{{ kubeconfigs[site.role] }}"
    release: drbd-agent
    release_namespace: "{{ namespaces[site.role] }}"
  loop: "{{ clusters[1:] }}"
  loop_control: {loop_var: site, label: "{{ site.name }}"}

# A deployment stays Active once it has been, so after a change of the broker only the sites' status shows the agents.
- name: Wait for the preflight, and for the node agents to report
  vars:
    status: "{{ zone.stdout | default('{}', true) | from_json }}"
    verdicts: "{{ status.sites | default([]) | map(attribute='verdict') | list }}"
    silent: "{{ status.sites | default([]) | selectattr('verdict', 'in', ['AgentsDown', 'Unknown']) | map(attribute='name') | list }}"
  block:
    - name: Watch the ProtectionZone
      ansible.builtin.command:
        argv:
          - kubectl
          - --kubeconfig={{ kubeconfigs.quorum }}
          - --namespace=dr-{{ deployment }}
          - get
          - protectionzones.siterecovery.trilio.io/{{ deployment }}
          - --output=jsonpath={.status}
      register: zone
      until: status.phase | default('') == 'Active' and verdicts | length == 2 and silent | length == 0
      retries: "{{ (wait_seconds | int / 5) | int }}"
      delay: 5
      changed_when: false
      ignore_errors: true
      no_log: true

    - name: Fail if the node agents do not reach the broker
      ansible.builtin.fail:
        msg: >-
          The node agents of {{ silent | join(' and ') }} have not reported. They must reach Kafka at
          {{ broker.resources[0].data.external | b64decode }}. Open that port, or add -e kafka_address=HOST:PORT with an address
          at which the sites reach the Service {{ platform_namespace }}/broker-external. Then run this playbook again
      when: zone is failed and 'AgentsDown' in verdicts

    - name: Fail if the deployment is not active
      ansible.builtin.fail:
        msg: >-
          Deployment {{ deployment }} is not active after {{ wait_seconds }} s.
          {{ status.conditions | default([]) | selectattr('status', 'equalto', 'False') | map(attribute='message') | join('. ') }}.
          For details, run: bin/pgctl deployment preflight {{ deployment }}
      when: zone is failed
