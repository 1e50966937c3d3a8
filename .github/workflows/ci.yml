name: ci

on:
  push:
    branches: [main]
  pull_request:

permissions:
  contents: read

# A further push to a pull request replaces its run. Each commit on main keeps its own.
concurrency:
  group: ci-${{ github.event.pull_request.number || github.sha }}
  cancel-in-progress: true

jobs:
  ci:
    runs-on: ubuntu-latest
    timeout-minutes: 180
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-go@v7
        with:
          go-version-file: go.mod
      - uses: actions/setup-python@v7
        with:
          python-version-file: .python-version
      - uses: actions/setup-node@v7
        with:
          node-version: 26
      - uses: actions/setup-java@v6
        with:
          distribution: temurin
          java-version: 25
      - run: rustup update stable
      - uses: mamba-org/setup-micromamba@v3 # for the other versions of Redis, and Valkey
      - run: .ci/run
