name: Set up the tests
description: Installs what .ci/run needs in order to install the rest
runs:
  using: composite
  steps:
    - uses: actions/setup-node@v7
      with:
        node-version: 26
    - uses: mamba-org/setup-micromamba@v3
    # The tests of a full disk mount a small one in a user namespace.
    - run: sudo sysctl kernel.apparmor_restrict_unprivileged_userns=0
      shell: bash
