name: Bug report
description: Something does not work as the manual says
body:
  - type: markdown
    attributes:
      value: >-
        Do not report a vulnerability here: see SECURITY.md.
        Remove passwords, join tokens, credentials and recovery kits from everything that you paste.
  - type: textarea
    id: problem
    attributes:
      label: What happened, and what did you expect?
      description: Include the command and its whole output. Say whether data was lost or an application was down.
    validations:
      required: true
  - type: textarea
    id: steps
    attributes:
      label: How can we reproduce it?
      description: The smallest Compose file and the commands that show the bug.
    validations:
      required: true
  - type: textarea
    id: doctor
    attributes:
      label: Your installation
      description: The output of `swarmctl version`, `swarmctl node ls`, and `sudo swarmctl doctor` on an affected host.
      render: text
    validations:
      required: true
  - type: textarea
    id: logs
    attributes:
      label: Status and logs
      description: The output of `swarmctl status`, and of `journalctl -u swarmd` for the time of the failure.
      render: text
