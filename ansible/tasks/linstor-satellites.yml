---
# Waits until Piraeus has created the storage pools of one cluster. A LinstorCluster is Available without them.
# In: target, kubeconfigs. Out: notices.
- name: "Wait for the satellites: {{ target.name }}"
  vars:
    kubectl: [kubectl, "--kubeconfig={{ kubeconfigs[target.role] }}"]
    # One line for each satellite: its name, the status of its condition Configured, and the messages of its conditions.
    columns: >-
      {range .items[*]}{.metadata.name}: {.status.conditions[?(@.type=="Configured")].status}:
      {.status.conditions[?(@.status!="True")].message}{"\n"}{end}
    ready: "{{ registered.stdout_lines | select('match', '[^ ]+: True:') | list }}"
    waiting: "{{ registered.stdout_lines | select('match', '[^ ]+: (Unknown|False|):') | list }}"
    causes: "{{ waiting | map('regex_replace', ': (Unknown|False|):', ':') | join('; ') or 'Piraeus has created no satellite' }}"
  block:
    - name: "Watch the satellites: {{ target.name }}"
      ansible.builtin.command:
        argv: "{{ kubectl + ['get', 'linstorsatellites.piraeus.io', '--output=jsonpath=' ~ columns] }}"
      register: registered
      until: ready | length > 0 and waiting | length == 0
      retries: "{{ (wait_seconds | int / 5) | int }}"
      delay: 5
      changed_when: false
      ignore_errors: true

    - name: "Fail if a storage pool was not created: {{ target.name }}"
      ansible.builtin.fail:
        msg: >-
          LINSTOR's nodes on {{ target.name }} are not ready after {{ wait_seconds }} s: {{ registered.stderr or causes }}.
          If a pod is not ready, run: {{ kubectl | join(' ') }} -n piraeus-datastore logs --prefix -c drbd-module-loader
          -l app.kubernetes.io/component=linstor-satellite. Fix the cause (see docs/install/linstor.md), and run this playbook again
      when: "ready | length == 0 or waiting | select('match', '[^ ]+: False:') | length > 0"

    # A node that is down must not prevent an upgrade.
    - name: "Warn about satellites that have not started: {{ target.name }}"
      ansible.builtin.set_fact:
        notices: "{{ notices | default([]) + ['WARNING: Some LINSTOR nodes on ' ~ target.name ~ ' are not ready: ' ~ causes] }}"
      when: waiting | length > 0
