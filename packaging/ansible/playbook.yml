# Installs or upgrades the machines of a set-up one at a time, and then deploys its target list. It stops at the first failure.
# Run it in the directory of setup.yml, on a machine that has quorum-exporter. docs/git.md describes it.
#
#   ansible-playbook playbook.yml -e quorum_package=/path/to/quorum-exporter.deb
#   ansible-playbook playbook.yml --tags targets
#   ansible-playbook playbook.yml --limit localhost,b.example
- name: Prepare the files
  hosts: localhost
  gather_facts: false
  vars: &common
    # Not PWD, which `make -C` and `env --chdir` leave as it was.
    setup: "{{ quorum_setup | default('.') | expanduser | realpath }}"
  tasks:
    - name: Refuse the check mode
      ansible.builtin.fail:
        msg: >-
          The playbook has no --check, because a machine can compare its files only after they are copied to it.
          'quorum-exporter init --update --check' says which machines would change.
      when: ansible_check_mode
      tags: always
    - name: Check the set-up and the target list
      ansible.builtin.command: {argv: [quorum-exporter, init, --update, --check, --output, "{{ setup }}"]}
      register: check
      changed_when: false
      tags: always
    - name: Show what was checked
      ansible.builtin.debug: {var: check.stdout_lines}
      tags: always
    - name: Read the machines from setup.yml
      ansible.builtin.add_host: {name: "{{ item.value }}", groups: quorum_machines, member: "{{ item.key }}"}
      loop: "{{ (lookup('file', setup + '/setup.yml') | from_yaml).machines | dict2items }}"
      changed_when: false
      tags: always
    - name: Refuse a limit with an unknown name, or without a machine
      ansible.builtin.fail:
        msg: "--limit must name localhost and some of these hosts: {{ groups.quorum_machines | join(', ') }}"
      when:
        - ansible_limit is defined and '@' not in ansible_limit
        - >-
          query('inventory_hostnames', ansible_limit) | intersect(groups.quorum_machines) | length == 0
          or ansible_limit.split(',') | map('trim') | select('match', '[A-Za-z0-9_.-]+$')
          | difference(groups.all + groups | list + ['localhost']) | length > 0
      tags: always
    - name: Generate the machines' directories
      ansible.builtin.command: {argv: [quorum-exporter, init, --update, --output, "{{ setup }}"]}
      register: update
      changed_when: update.stdout is search('(?m)^(Updated|Keep a copy) ')
    - name: Show what the update has said
      ansible.builtin.debug: {var: update.stdout_lines}
      when: update is changed

- name: Install one machine at a time
  # A limit without localhost skips the play above. No task could then fail, because no play would have a host.
  hosts: >-
    {{ 'quorum_machines' if ansible_limit is not defined
       else groups.quorum_machines | mandatory('The playbook reads setup.yml on localhost. Write --limit localhost,HOST') }}
  serial: 1
  any_errors_fatal: true
  gather_facts: false
  remote_user: root
  become: true
  vars: *common
  tasks:
    - name: Install, and leave no copy of the keys
      block:
        - name: Make a private directory
          ansible.builtin.tempfile: {state: directory, path: /var/lib, prefix: quorum-install.}
          register: work
          changed_when: false
        - name: Install the package
          ansible.builtin.include_tasks: package.yml
          when: quorum_package is defined
        - name: Copy the machine's directory
          ansible.builtin.copy: {src: "{{ setup }}/{{ member }}/", dest: "{{ work.path }}/files", mode: "0600"}
          diff: false
          changed_when: false
        # The installer checks the quorum before a restart, and waits for the node's return.
        - name: Run the installer
          ansible.builtin.command: {argv: [sh, "{{ work.path }}/files/install"]}
          register: install
          changed_when: (member + ' is up to date.') not in install.stdout_lines
        - name: Show what the installer has said
          ansible.builtin.debug: {msg: "{{ install.stdout_lines + install.stderr_lines }}"}
          when: install is changed or install.stderr != ''
      always:
        - name: Remove the private directory
          ansible.builtin.file: {path: "{{ work.path }}", state: absent}
          when: work.path is defined
          changed_when: false

- name: Deploy the target list
  hosts: quorum_machines
  tags: targets
  gather_facts: false
  remote_user: root
  become: true
  vars:
    <<: *common
    ready: "{{ ansible_play_hosts_all | map('extract', hostvars) | selectattr('is_ready') | map(attribute='inventory_hostname') | list }}"
  tasks:
    # The check has passed, so the targets then come from a machine's own file or from Prometheus.
    - name: End without a list, unless the list is all that was asked for
      ansible.builtin.meta: end_play
      when: (setup + '/targets.yml') is not file and 'targets' not in ansible_run_tags
    - name: Ask each node for its view
      ansible.builtin.command: quorum-exporter members list --json
      register: view
      ignore_unreachable: true
      failed_when: false
      changed_when: false
    - name: Note which nodes have a quorum
      ansible.builtin.set_fact: {is_ready: "{{ view.rc | default(1) == 0 and not (view.stdout | from_json).stale }}"}
    - name: Require a node with a quorum
      ansible.builtin.assert: {that: ready | length > 0, fail_msg: "No node has a quorum, so the list is not deployed.", quiet: true}
      run_once: true
    - name: Apply the list on one node, and leave no copy
      when: inventory_hostname == ready[0]
      block:
        - name: Make a private file
          ansible.builtin.tempfile: {suffix: .targets.yml}
          register: copy
          changed_when: false
        - name: Copy the list
          ansible.builtin.copy: {src: "{{ setup }}/targets.yml", dest: "{{ copy.path }}", mode: "0600"}
          diff: false
          changed_when: false
        # An election can come between, and applying the same list again does no harm.
        - name: Apply the list
          ansible.builtin.command: {argv: [quorum-exporter, watch, apply, --json, "{{ copy.path }}"]}
          register: apply
          until: apply.rc == 0
          retries: 3
          delay: 3
          changed_when: apply.rc == 0 and (apply.stdout | from_json).has_changes
        - name: Show the changes
          ansible.builtin.debug: {msg: "{{ (apply.stdout | from_json).changes | default({}) }}"}
          when: apply is changed
      always:
        - name: Remove the private file
          ansible.builtin.file: {path: "{{ copy.path }}", state: absent}
          when: copy.path is defined
          changed_when: false
