---
# Validates the settings, and checks the tools of this machine.
- name: Check for helm
  ansible.builtin.command:
    argv: ["{{ helm_binary }}", version, --short]
  register: helm
  changed_when: false
  failed_when: false
  check_mode: false

- name: Check for the Python libraries of kubernetes.core
  ansible.builtin.command:
    argv:
      - "{{ ansible_playbook_python }}"
      - -c
      - from importlib.util import find_spec; print(*(name for name in ('kubernetes', 'jsonpatch') if not find_spec(name)))
  register: libraries
  changed_when: false
  check_mode: false

- name: Check for the collection kubernetes.core
  ansible.builtin.command:
    argv: ["{{ ansible_playbook_python }}", -m, ansible.cli.doc, --json, kubernetes.core.k8s_info]
  register: collection
  changed_when: false
  failed_when: false
  check_mode: false

- name: Check for kubectl
  ansible.builtin.set_fact:
    has_kubectl: "{{ lookup('ansible.builtin.pipe', 'command -v kubectl || true') | length > 0 }}"

- name: Report invalid settings
  ansible.builtin.set_fact:
    findings: "{{ checks | selectattr('wrong') | map(attribute='say') | list }}"
    image_values: >-
      {{ {'global': {'imageRegistry': image_registry} if image_registry else {}}
      | combine({'imagePullSecrets': [{'name': image_pull_secret}]} if image_pull_secret else {}) }}
    # The helm module requires a path, but helm_binary may be a command name.
    helm_path: "{{ helm_binary if '/' in helm_binary else lookup('ansible.builtin.pipe', 'command -v ' ~ (helm_binary | quote) ~ ' || true') }}"
  vars:
    mapped: "{{ storage_classes is mapping and storage_classes | length > 0 }}"
    checks:
      - wrong: "{{ helm.rc | default(1) != 0 }}"
        say: "helm is missing: install Helm 3 or later, or set its path with -e helm_binary=PATH"
      - wrong: "{{ not has_kubectl }}"
        say: "kubectl is missing: install kubectl 1.28 or later, and put it on the PATH"
      - wrong: "{{ 'kubernetes.core.k8s_info' not in collection.stdout }}"
        say: "The Ansible collection kubernetes.core is missing: run ansible-galaxy collection install kubernetes.core"
      - wrong: "{{ libraries.stdout | length > 0 }}"
        say: "Python libraries are missing: run {{ ansible_playbook_python }} -m pip install {{ libraries.stdout }}"
      - wrong: "{{ image_registry is not match('^$|^[A-Za-z0-9][A-Za-z0-9.-]*(:[0-9]+)?(/[a-z0-9._-]+)*/?$') }}"
        say: "image_registry={{ image_registry }} is not valid: use HOST[:PORT][/PATH] without https://, as for bin/images"
      - wrong: "{{ console_host | length > 0 and not console_tls_secret }}"
        say: "console_tls_secret is missing: users send their tokens to {{ console_host }}, so name a Secret with its certificate"
      - wrong: "{{ deployment_model not in ['linstor', 'drbd-operator'] }}"
        say: "deployment_model={{ deployment_model }} is not valid: use linstor or drbd-operator"
      - wrong: "{{ drbd_actions not in ['', 'Agent', 'Manual'] }}"
        say: "drbd_actions={{ drbd_actions }} is not valid: use Agent or Manual"
      - wrong: "{{ accepted_drbd_versions is string or accepted_drbd_versions is mapping or accepted_drbd_versions is not iterable }}"
        say: 'accepted_drbd_versions must be a list, for example -e ''{"accepted_drbd_versions": ["9.3.3"]}'''
      - wrong: "{{ install_storage | string | lower not in ['true', 'false', 'yes', 'no'] }}"
        say: "install_storage={{ install_storage }} is not valid: use true or false"
      - wrong: "{{ install_storage | bool and target_cluster is defined }}"
        say: "install_storage needs all clusters: run site-recovery-infra.yml instead"
      - wrong: "{{ storage_classes is not mapping }}"
        say: 'storage_classes must be a map, for example -e ''{"storage_classes": {"fast": "fast-dr"}}'''
      - wrong: "{{ mapped and deployment_model == 'linstor' }}"
        say: "storage_classes applies only to the DRBD Operator: add -e deployment_model=drbd-operator, or remove storage_classes"
      - wrong: "{{ mapped and [primary_endpoint, dr_endpoint] | select | reject('match', '^.+:7[0-9]{3}$') | length > 0 }}"
        say: "primary_endpoint or dr_endpoint is not valid: use HOST:PORT with a port from 7000 to 7999. Our DRBD Operator needs neither"
      - wrong: "{{ quorum_cluster | length > 0 and not two_clusters and quorum_cluster in [primary_cluster, dr_cluster] }}"
        say: "quorum_cluster={{ quorum_cluster }} is one of the sites: specify a third cluster. With the DRBD Operator, you can also use the DR cluster"
      - wrong: "{{ two_clusters and deployment_namespaces | length == 0 }}"
        say: >-
          deployment_namespaces is missing: without quorum_cluster the control plane runs on the DR cluster, so the deployment
          must list the namespaces of its VMs. Add -e '{"deployment_namespaces": ["production"]}'

# Ansible accepts any variable name, so a misspelled setting would be silently ignored.
- name: Report unknown settings
  ansible.builtin.set_fact:
    findings: "{{ findings + unknown | map('regex_replace', '$', say) | list }}"
  vars:
    say: " is not a known setting: see ansible/settings.yml"
    known: "{{ (lookup('ansible.builtin.file', playbook_dir ~ '/settings.yml') | from_yaml).keys() | list }}"
    ours: "{{ known + ['target_cluster', 'target_role', 'helm_path', 'image_values'] }}"
    first: "{{ known | map('regex_replace', '_.*', '') | unique | join('|') }}"
    last: "{{ known | select('search', '_') | map('regex_replace', '.*_', '') | unique | join('|') }}"
    alike: "{{ query('ansible.builtin.varnames', '^(' ~ first ~ ')_|_(' ~ last ~ ')$') }}"
    unknown: "{{ alike | reject('match', 'ansible_|inventory_') | difference(ours) }}"
