name: Install Rust
description: Selects a Rust version. The default is the one that we lint, measure and ship with.

inputs:
  version:
    description: A toolchain name, such as 1.100.0 or stable
    default: "1.100.1"

runs:
  using: composite
  steps:
    - shell: bash
      env:
        VERSION: ${{ inputs.version }}
      run: |
        rustup toolchain install "$VERSION" --profile minimal --no-self-update
        echo "RUSTUP_TOOLCHAIN=$VERSION" >> "$GITHUB_ENV"
