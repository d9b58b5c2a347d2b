# Installs quorum_package on one machine, unless that has this version. playbook.yml includes these tasks.
- name: Copy the package
  ansible.builtin.copy: {src: "{{ quorum_package if quorum_package is abs else setup + '/' + quorum_package }}",
                         dest: "{{ work.path }}/new.deb", mode: "0644"}
  changed_when: false
- name: Compare the versions
  ansible.builtin.shell: |
    new=$(dpkg-deb --field new.deb Version) || exit
    set -- $(dpkg-query --show --showformat='${db:Status-Status} ${Version}' quorum-exporter)
    if [ "$1" = installed ] && dpkg --compare-versions "$new" lt "$2"; then
      echo downgrade
    elif [ "$*" != "installed $new" ]; then
      systemctl --quiet is-active quorum-exporter && echo restart || echo install
    fi
  args: {chdir: "{{ work.path }}"}
  register: step
  changed_when: false
- name: Refuse a downgrade
  ansible.builtin.fail:
    msg: >-
      {{ member }} has a later version than quorum_package, and was not changed. The playbook does not downgrade, because the former
      version may refuse the settings or the store of this one. Follow docs/downgrading.md.
  when: step.stdout == 'downgrade'

# The package restarts its node.
- name: Check that the cluster keeps its quorum without this node
  ansible.builtin.command:
    argv: [quorum-exporter, members, can-stop, --json, --storage.path, /var/lib/quorum-exporter, "{{ member }}"]
  register: verdict
  until: (verdict.stdout | default('{}', true) | from_json).reason | default('') in ['quorum_holds', 'too_few_voters']
  retries: 10
  delay: 2
  failed_when: (verdict.stdout | default('{}', true) | from_json).reason | default('') not in ['quorum_holds', 'too_few_voters']
  when: step.stdout == 'restart'
  changed_when: false
- name: Show what the restart costs
  ansible.builtin.debug: {msg: "Warning: {{ (verdict.stdout | from_json).warning }}."}
  when: step.stdout == 'restart' and 'warning' in (verdict.stdout | from_json)

- name: Update the lists of packages
  ansible.builtin.command: apt-get update
  when: step.stdout == 'install'
  changed_when: false
- name: Install the packages
  ansible.builtin.command:
    cmd: >-
      apt-get install --yes --option Dpkg::Options::=--force-confold ./new.deb
      {{ 'prometheus-alertmanager' if step.stdout == 'install' and (setup + '/' + member + '/etc/prometheus') is directory else '' }}
    chdir: "{{ work.path }}"
  environment: {DEBIAN_FRONTEND: noninteractive}
  when: step.stdout != ''
  changed_when: true
- name: Wait for the node's return
  ansible.builtin.command: quorum-exporter members list --json
  register: view
  until: view.rc == 0 and not (view.stdout | from_json).stale
  retries: 40
  delay: 2
  when: step.stdout == 'restart'
  changed_when: false
