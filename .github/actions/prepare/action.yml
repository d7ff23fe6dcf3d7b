name: Prepare
description: Completes the Debian container in which the tests and releases run
runs:
  using: composite
  steps:
    # The checkout belongs to the runner's user, and the tests run as root. Naming the workspace would not
    # let the upgrade tests clone it.
    - run: git config --system safe.directory '*'
      shell: bash
    # Without an environment, this only installs the program.
    - uses: mamba-org/setup-micromamba@v3
      with:
        init-shell: none
        generate-run-shell: false
