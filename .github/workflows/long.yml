name: long

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  # Each night has new seeds. The control must show no bug, on any of its topologies.
  random-faults:
    runs-on: ubuntu-latest
    timeout-minutes: 120
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-go@v7
        with:
          go-version-file: go.mod
      - run: sudo apt-get update && sudo apt-get install -y redis-server
      - run: make build
      - run: |
          sed -i "s/^seed: .*/seed: $GITHUB_RUN_NUMBER/" .github/random-faults.yaml
      - run: ./holdfast gate --config .github/random-faults.yaml
      - uses: actions/upload-artifact@v7
        if: failure()
        with:
          name: random-faults
          path: runs

  long:
    runs-on: ubuntu-latest
    timeout-minutes: 360
    # A job may take six hours, and each of the three named packages searches for hours.
    strategy:
      fail-fast: false
      matrix:
        part: [verdicts, applications, released, others]
    steps:
      - uses: actions/checkout@v7
        with:
          fetch-depth: 0 # tests/speed builds an earlier commit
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
      - if: matrix.part != 'others'
        run: make long PACKAGES=./tests/${{ matrix.part }}
      - if: matrix.part == 'others'
        run: make test # CI runs these tests only in the full build
      - if: matrix.part == 'others'
        run: |
          others=$(go list -tags integration,realtime,long ./... | grep -Ev '/tests/(verdicts|applications|released)$')
          make long PACKAGES="$(echo "$others" | paste -s -d ' ' -) ./tools/..."
      - uses: actions/upload-artifact@v7
        if: always()
        with:
          name: long-${{ matrix.part }}
          path: _artifacts/long
