name: Bug report
description: Something does not work as documented.
body:
  - type: markdown
    attributes:
      value: >-
        Reports are public, so remove private keys, tokens, invitations and confidential data. Report vulnerabilities
        on the Security tab instead.
  - type: textarea
    id: problem
    attributes:
      label: What happened, and what did you expect?
      description: Include the commands or code that reproduce the problem, and their output.
    validations:
      required: true
  - type: textarea
    id: version
    attributes:
      label: Version
      description: The output of `mokv version`, or of `mokv version --server` if a node is running.
      render: text
    validations:
      required: true
  - type: textarea
    id: doctor
    attributes:
      label: Diagnosis
      description: The output of `mokv doctor`, even if it fails. Leave this empty if no cluster is involved.
      render: text
  - type: input
    id: environment
    attributes:
      label: Operating system and installation method
      placeholder: Debian 12, from the .deb
  - type: textarea
    id: logs
    attributes:
      label: Node logs
      description: The lines from around the time of the problem.
      render: text
