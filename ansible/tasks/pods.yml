---
# Waits until the Deployments of a release have rolled out, or one pod of its DaemonSet runs. It ends early if an image
# cannot be pulled. In: kubeconfig, release, release_namespace.
- name: Wait for the pods of {{ release }}  # noqa: jinja[spacing]
  vars:
    kubectl: [kubectl, "--kubeconfig={{ kubeconfig }}", "--namespace={{ release_namespace }}"]
    selector: --selector=app.kubernetes.io/instance={{ release }}
    objects: "{{ (workloads.stdout | default('{}', true) | from_json)['items'] | default([]) }}"
    owners: "{{ objects | rejectattr('kind', 'equalto', 'Pod') | list }}"
    # After a wrong registry was corrected, pods with the wrong image linger for a while.
    images: "{{ owners | map(attribute='spec.template.spec.containers') | flatten | map(attribute='image') | list }}"
    unpulled: >-
      {{ objects | map(attribute='status.containerStatuses', default=[]) | flatten | selectattr('state.waiting.reason', 'defined')
      | selectattr('state.waiting.reason', 'in', ['ImagePullBackOff', 'InvalidImageName']) | selectattr('image', 'in', images) | list }}
    unready: >-
      {%- for one in owners %}{% set status = one.status | default({}) %}
      {%- set counts = [status.replicas, status.updatedReplicas, status.availableReplicas] | map('default', 0) | list %}
      {%- if status.observedGeneration | default(0) < one.metadata.generation
      or (status.numberAvailable | default(0) == 0 if one.kind == 'DaemonSet' else counts != [one.spec.replicas] * 3) %}
      {{ one.metadata.name }}
      {%- endif %}{% endfor %}
  block:
    - name: Watch the pods of {{ release }}
      ansible.builtin.command:
        argv: "{{ kubectl + ['get', 'deployments,daemonsets,pods', selector, '--output=json'] }}"
      register: workloads
      until: workloads.rc == 0 and (unpulled | length > 0 or not unready | trim)
      retries: "{{ (wait_seconds | int / 3) | int }}"
      delay: 3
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
          The cluster of {{ kubeconfig }} cannot pull the image {{ unpulled[0].image }}. Push it with bin/images, correct
          -e image_registry, or add -e image_pull_secret=NAME, and run this playbook again.
          The node reports: {{ unpulled[0].state.waiting.message | default('') }}
      when: unpulled | length > 0

    - name: Fail if the pods are not ready, of {{ release }}
      ansible.builtin.fail:
        msg: >-
          The pods of {{ unready.split() | join(', ') or release }} are not ready after {{ wait_seconds }} s. To find the cause, run:
          {{ kubectl | join(' ') }} describe pods {{ selector }}; {{ kubectl | join(' ') }} logs {{ selector }} --prefix.
          Then run this playbook again
      when: workloads is failed
