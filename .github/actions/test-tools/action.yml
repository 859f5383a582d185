name: Test tools
description: Installs Node.js, Go, Python and Java for .ci/run. The runner image already has Maven.
runs:
  using: composite
  steps:
    - uses: actions/setup-node@v7
      with:
        node-version: 26
    - uses: actions/setup-go@v7
      with:
        go-version: "1.27"
        # The tests run as root, whose cache the action does not save.
        cache: false
    - uses: actions/setup-python@v7
      with:
        python-version-file: .python-version
    - uses: actions/setup-java@v6
      with:
        distribution: temurin
        java-version: 25
