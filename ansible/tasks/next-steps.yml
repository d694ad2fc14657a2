---
# In: console, storage, notices, kubeconfigs.
- name: Site Recovery is installed
  ansible.builtin.debug:
    msg: "{{ notices | default([]) + ([address, login] if console is defined else []) + [verify] }}"
  vars:
    kubectl: kubectl --kubeconfig {{ kubeconfigs.quorum }} -n {{ platform_namespace }}
    ingress: "{{ console.settings.ingress | default({}) }}"
    is_plain: "{{ console.settings.allowPlainHttp | default(false) and not ingress.tlsSecret | default('') }}"
    published: "{{ 'http' if is_plain | bool else 'https' }}://{{ ingress.host | default('') }}"
    forwarded: >-
      {{ 'https' if console.settings.certificateSecret | default('') else 'http' }}://localhost:8080, while you run:
      {{ kubectl }} port-forward service/{{ console.settings.name }} 8080
    address: "Console: {{ published if ingress.enabled | default(false) else forwarded }}"
    login: "Log in with the output of: {{ kubectl }} create token siterecovery-admin --duration=8h"
    linstor_class: "{{ 'linstor-geo' if 'linstor-geo' in storage or not storage else storage | first }}"
    verify: >-
      Verify the deployment: bin/pgctl deployment verify {{ deployment }} -n {{ deployment_namespaces | first | default('default') }}
      --storage-class {{ linstor_class if deployment_model == 'linstor' else storage_classes.keys() | first | default('CLASS') }}
