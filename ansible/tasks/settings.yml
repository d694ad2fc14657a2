---
# Checks what was typed, and finds helm.
- name: Look for helm
  ansible.builtin.command:
    argv: ["{{ helm_binary }}", version, --short]
  register: helm
  changed_when: false
  failed_when: false
  check_mode: false

- name: Report wrong settings
  ansible.builtin.set_fact:
    findings: "{{ checks | selectattr('wrong') | map(attribute='say') | list }}"
    # The module wants a path, the shell a name.
    helm_path: "{{ helm_binary if '/' in helm_binary else lookup('ansible.builtin.pipe', 'command -v ' ~ (helm_binary | quote) ~ ' || true') }}"
  vars:
    mapped: "{{ storage_classes is mapping and storage_classes | length > 0 }}"
    checks:
      - wrong: "{{ helm.rc | default(1) != 0 }}"
        say: "helm is missing: install Helm 3 or later, or name it with -e helm_binary=PATH"
      - wrong: "{{ deployment_model not in ['linstor', 'drbd-operator'] }}"
        say: "deployment_model={{ deployment_model }} does not exist: it is linstor or drbd-operator"
      - wrong: "{{ drbd_actions not in ['', 'Agent', 'Manual'] }}"
        say: "drbd_actions={{ drbd_actions }} is not valid: use Agent or Manual"
      - wrong: "{{ storage_classes is not mapping }}"
        say: 'storage_classes is no list of pairs: write it as -e ''{"storage_classes": {"fast": "fast-dr"}}'''
      - wrong: "{{ mapped and deployment_model == 'linstor' }}"
        say: "storage_classes is for disks of the DRBD Operator: add -e deployment_model=drbd-operator, or leave it out"
      - wrong: "{{ mapped and [primary_endpoint, dr_endpoint] | reject('match', '^.+:7[0-9]{3}$') | length > 0 }}"
        say: "storage_classes needs primary_endpoint and dr_endpoint: HOST:PORT where DRBD listens, with a port from 7000 to 7999"
      - wrong: "{{ quorum_cluster | length > 0 and not two_clusters and quorum_cluster in [primary_cluster, dr_cluster] }}"
        say: "quorum_cluster={{ quorum_cluster }} is one of the sites: name a third cluster. With the DRBD Operator it may be the DR cluster"
      - wrong: "{{ two_clusters and deployment_namespaces | length == 0 }}"
        say: >-
          deployment_namespaces is missing: without quorum_cluster the control plane runs on the DR cluster, and a deployment
          has to name the namespaces of its VMs: -e '{"deployment_namespaces": ["production"]}'

# Ansible takes any name, and what is misspelt would have no effect.
- name: Report settings that do not exist
  ansible.builtin.set_fact:
    findings: "{{ findings + unknown | map('regex_replace', '$', say) | list }}"
  vars:
    say: " is no setting: ansible/settings.yml has them all"
    known: "{{ (lookup('ansible.builtin.file', playbook_dir ~ '/settings.yml') | from_yaml).keys() | list }}"
    ours: "{{ known + ['target_cluster', 'target_role', 'helm_path'] }}"
    first: "{{ known | map('regex_replace', '_.*', '') | unique | join('|') }}"
    last: "{{ known | select('search', '_') | map('regex_replace', '.*_', '') | unique | join('|') }}"
    alike: "{{ query('ansible.builtin.varnames', '^(' ~ first ~ ')_|_(' ~ last ~ ')$') }}"
    unknown: "{{ alike | reject('match', 'ansible_|inventory_') | difference(ours) }}"
