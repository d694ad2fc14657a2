---
# Decides whether LINSTOR is installed, and checks what that needs. In: surveys. Out: installs_linstor, findings.
# Existing LINSTOR on any cluster rules out an installation, which would start a second controller next to it.
- name: Decide whether to install LINSTOR
  ansible.builtin.set_fact:
    installs_linstor: "{{ existing | length == 0 }}"
    findings: "{{ findings + (checks | selectattr('wrong') | map(attribute='say') | list if existing | length == 0 else incomplete) }}"
  vars:
    existing: "{{ surveys | selectattr('foreign') | map(attribute='name') | list }}"
    sites: "{{ surveys | rejectattr('role', 'equalto', 'quorum') | list }}"
    quorum: "{{ surveys | selectattr('role', 'equalto', 'quorum') | list }}"
    incomplete: "{{ sites | rejectattr('has_class') | map(attribute='name') | map('regex_replace', '$', not_extended) | list }}"
    not_extended: >-
      {{ ' ' }}has no LINSTOR storage class, and install_storage does not extend the LINSTOR that exists on
      {{ existing | join(', ') }}. Apply the missing manifests from deploy/linstor yourself (see docs/install/linstor.md)
    satellites: "{{ surveys if linstor_layout == 'tie-breaker' else sites }}"
    names: "{{ satellites | map(attribute='nodes') | flatten }}"
    twice: "{% for name in names | unique | sort if names | select('equalto', name) | list | length > 1 %}{{ name }}{{ '' if loop.last else ', ' }}{% endfor %}"
    without_piraeus: "{{ surveys | rejectattr('has_piraeus') | map(attribute='name') | list }}"
    unconfigured: "{{ surveys | rejectattr('configured') | map(attribute='role') | list }}"
    other_layouts: "{{ quorum | selectattr('configured') | map(attribute='layout') | difference([linstor_layout]) }}"
    elsewhere: "{{ surveys | selectattr('has_piraeus') | rejectattr('namespaces', 'contains', 'piraeus-datastore') | map(attribute='name') | list }}"
    name_taken: "{{ sites | selectattr('other_classes', 'contains', 'linstor-geo') | map(attribute='name') | list }}"
    pool_types: [lvmThinPool, zfsThinPool, zfsPool, lvmPool, fileThinPool, filePool]
    pool_keys: "{{ linstor_pool.keys() | list if linstor_pool is mapping else [] }}"
    cidr: '^(\d{1,3}(\.\d{1,3}){3}|[0-9a-fA-F]*:[0-9a-fA-F:]*)/\d{1,3}$'
    cidrs: "{{ linstor_allowed_cidrs if linstor_allowed_cidrs is iterable and linstor_allowed_cidrs is not string else [] }}"
    toolkits: "{{ linstor_driver_toolkit if linstor_driver_toolkit is mapping else {} }}"
    without_headers: "{{ satellites | selectattr('is_openshift') | rejectattr('configured') | map(attribute='name') | reject('in', toolkits) | list }}"
    checks:
      - wrong: "{{ without_headers | length > 0 }}"
        say: >-
          OpenShift on {{ without_headers | join(', ') }} has no kernel headers to build DRBD. Set
          linstor_driver_toolkit to a map from each name to the output of: oc adm release info --image-for=driver-toolkit
      - wrong: "{{ names | unique | length < names | length }}"
        say: >-
          More than one cluster has nodes named {{ twice }}. LINSTOR identifies a node by its name, so the clusters would
          overwrite each other's addresses. Rejoin the nodes of one cluster under other names
      - wrong: "{{ 'quorum' in unconfigured and sites | selectattr('configured') | length > 0 }}"
        say: >-
          The sites use LINSTOR, but {{ quorum_cluster }} has no LinstorCluster. A new controller would not know their volumes.
          Restore its database first (see docs/troubleshooting/control-plane.md, The LINSTOR controller is lost)
      - wrong: "{{ without_piraeus | length > 0 and piraeus_manifest is not match('https://') and piraeus_manifest is not file }}"
        say: >-
          The Piraeus operator is not installed on {{ without_piraeus | join(', ') }}, and piraeus_manifest is not a file or an
          https URL. Set it to the manifest.yaml of a Piraeus release, 2.10 or later (see docs/install/linstor.md)
      - wrong: "{{ elsewhere | length > 0 }}"
        say: >-
          The Piraeus operator on {{ elsewhere | join(', ') }} is not in the namespace piraeus-datastore, which the manifests
          and scripts in deploy/linstor use. Install it there
      - wrong: "{{ quorum | selectattr('plain') | length > 0 and unconfigured | length > 0 }}"
        say: >-
          A new site would use TLS, but the LINSTOR controller on {{ quorum_cluster }} does not.
          Turn it on first (see docs/guides/linstor-certificates.md)
      - wrong: "{{ linstor_layout not in ['two-sites', 'tie-breaker'] }}"
        say: "linstor_layout={{ linstor_layout }} is not valid: use two-sites or tie-breaker"
      - wrong: "{{ other_layouts | length > 0 }}"
        say: >-
          LINSTOR has another layout, and the playbook does not change existing storage.
          Add -e linstor_layout={{ other_layouts | join }}
      - wrong: "{{ pool_keys | intersect(pool_types) | length != 1 or pool_keys | difference(pool_types + ['source', 'properties']) | length > 0 }}"
        say: >-
          linstor_pool must have one of {{ pool_types | join(', ') }}, and may have source and properties.
          For example: {lvmThinPool: {volumeGroup: linstor, thinPool: vms}}
      - wrong: "{{ cidrs | length == 0 or cidrs | map('string') | reject('match', cidr) | list | length > 0 }}"
        say: >-
          linstor_allowed_cidrs must be a list of CIDR ranges.
          List the addresses that the sites connect from, for example [10.1.0.0/16, 10.2.0.0/16]
      - wrong: "{{ linstor_endpoint | string is not match('^$|^[\\w.:\\[\\]-]+:\\d{1,5}$') }}"
        say: "linstor_endpoint={{ linstor_endpoint }} is not valid: use HOST:PORT, for example linstor.example.com:3371"
      - wrong: "{{ name_taken | length > 0 }}"
        say: >-
          Storage class linstor-geo exists on {{ name_taken | join(', ') }} with another provisioner. Apply the manifests in
          deploy/linstor yourself, with another class name

- name: Report that existing storage is left unchanged
  ansible.builtin.debug:
    msg: "LINSTOR already exists on {{ surveys | selectattr('foreign') | map(attribute='name') | join(', ') }}, so no storage is installed"
  when: not installs_linstor
