name: Problem
description: A wrong state, a lost or needless page, or anything else that does not work as the manual says.
body:
  - type: markdown
    attributes:
      value: >
        This issue is public, and the outputs below name your targets, addresses and users. Replace what should stay private.
        Report a vulnerability under the repository's Security tab instead.
  - type: textarea
    id: problem
    attributes:
      label: What happened, and what did you expect?
    validations:
      required: true
  - type: input
    id: version
    attributes:
      label: Version
      description: The output of `quorum-exporter --version`. If the nodes' versions differ, name each.
    validations:
      required: true
  - type: textarea
    id: status
    attributes:
      label: Status
      description: The output of `sudo quorum-exporter status` on a node, if one runs.
      render: text
  - type: textarea
    id: events
    attributes:
      label: Events
      description: The output of `sudo quorum-exporter events --all --since 2h`, with a period that covers the problem.
      render: text
