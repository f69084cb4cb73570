name: Install Rust
description: Selects the one Rust version of all workflows, so that we ship the code that we tested.

runs:
  using: composite
  steps:
    - shell: bash
      env:
        VERSION: "1.95.0"
      run: |
        rustup toolchain install "$VERSION" --profile minimal --no-self-update
        echo "RUSTUP_TOOLCHAIN=$VERSION" >> "$GITHUB_ENV"
