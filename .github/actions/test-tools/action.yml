name: Prepare the test container
description: Installs the languages that the tests need, and restores the tools of xtask.

runs:
  using: composite
  steps:
    - name: Take over the home directory, because Firefox refuses to run as root in another user's
      shell: bash
      run: chown root "$HOME"
    - name: Let Git read the checkout, which belongs to another user
      shell: bash
      run: git config --global --add safe.directory '*'
    # The builds of actions/setup-python are for Ubuntu, and need a newer glibc than Debian's.
    - uses: astral-sh/setup-uv@v7
    - name: Install the Python that .python-version names
      shell: bash
      run: |
        uv python install
        dirname "$(uv python find --managed-python)" >> "$GITHUB_PATH"
    - uses: ./.github/actions/rust
    - uses: actions/setup-node@v6
      with:
        node-version: 26
    - uses: actions/setup-go@v6
      with:
        go-version-file: adapters/etcd/go.mod
        cache: false
    - uses: actions/cache@v5
      with:
        path: ~/.cache/raftworks
        key: test-tools-${{ hashFiles('Cargo.toml', 'tools/xtask/src/**') }}
        restore-keys: test-tools-
