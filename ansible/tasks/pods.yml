---
# Waits until the Deployments of a release have rolled out, or one pod of its DaemonSet runs. It ends early if an image
# cannot be pulled. In: kubeconfig, release, release_namespace.
- name: Wait for the pods of {{ release }}
  vars:
    kubectl: [kubectl, "--kubeconfig={{ kubeconfig }}", "--namespace={{ release_namespace }}"]
    selector: --selector=app.kubernetes.io/instance={{ release }}
    rows: "{{ (workloads.stdout | default('')).splitlines() | map('split', ' ', 2) | list }}"
    unready: "{{ rows | selectattr('0', 'equalto', 'Unready') | map(attribute='1') | list }}"
    # After a wrong registry was corrected, pods with the wrong image linger for a while.
    wanted: "{{ rows | selectattr('0', 'equalto', 'Wanted') | map(attribute='1') | list }}"
    unpulled: "{{ rows | selectattr('0', 'in', ['ImagePullBackOff', 'InvalidImageName']) | selectattr('1', 'in', wanted) | list }}"
  block:
    - name: Watch the pods of {{ release }}
      ansible.builtin.command:
        argv: "{{ kubectl + ['get', 'deployments,daemonsets,pods', selector, '--output=go-template-file=' ~ playbook_dir ~ '/tasks/pods.gotemplate'] }}"
      register: workloads
      until: workloads.rc == 0 and (unpulled | length > 0 or unready | length == 0)
      retries: "{{ (wait_seconds | int / 5) | int }}"
      delay: 5
      changed_when: false
      ignore_errors: true
      no_log: true

    # Otherwise the next run would find the same state, because the kubelet waits up to five minutes between attempts.
    - name: Replace the pods that have not started, of {{ release }}
      ansible.builtin.command:
        argv: "{{ kubectl + ['delete', 'pods', selector, '--field-selector=status.phase=Pending', '--wait=false'] }}"
      changed_when: true
      when: unpulled | length > 0

    - name: Fail if an image cannot be pulled, for {{ release }}
      ansible.builtin.fail:
        msg: >-
          The cluster of {{ kubeconfig }} cannot pull the image {{ unpulled[0][1] }}. Push it with bin/images, correct
          -e image_registry, or add -e image_pull_secret=NAME, and run this playbook again.
          The node reports: {{ unpulled[0][2] }}
      when: unpulled | length > 0

    - name: Fail if the pods are not ready, of {{ release }}
      ansible.builtin.fail:
        msg: >-
          The pods of {{ unready | join(', ') or release }} are not ready after {{ wait_seconds }} s. To find the cause, run:
          {{ kubectl | join(' ') }} describe pods {{ selector }}; {{ kubectl | join(' ') }} logs {{ selector }} --prefix.
          Then run this playbook again
      when: workloads is failed
