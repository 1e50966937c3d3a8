# Copy to .github/workflows/ and replace orders.yaml with the file of your lock's
# adapter (docs/locks.md). Add the steps that install what it needs. For a lock in
# Go, run its go test in CI instead (docs/locks.md).
# Replace OWNER/holdfast with your copy of holdfast's repository.
# The shards run the suite. The last job merges their results and writes the job summary
# and the annotations; require that job in branch protection. It counts a missing shard
# as unknown, never as passed, and rejects results from another run of the workflow.
name: holdfast gate

on:
  pull_request:
  push:
    branches: [main]

permissions:
  contents: read

jobs:
  shard:
    runs-on: ubuntu-latest
    timeout-minutes: 20
    strategy:
      fail-fast: false # a finding in one shard must not hide those of the others
      matrix:
        shard: [1, 2, 3, 4]
    steps:
      - uses: actions/checkout@v7
      - uses: actions/checkout@v7
        with: {repository: OWNER/holdfast, path: .holdfast}
      - uses: actions/setup-go@v7
        with: {go-version-file: .holdfast/go.mod}
      # Run the built binary, because go run turns every failing exit code into 1.
      - run: make -C .holdfast install
      # Only the last job reports, so that findings are not reported twice.
      - run: >-
          holdfast gate --lock orders.yaml
          --shard "${{ matrix.shard }}/${{ strategy.job-total }}" --budget 10m
          --annotations=false --summary "" -o "shard-${{ matrix.shard }}.json"
      - uses: actions/upload-artifact@v7
        if: ${{ !cancelled() }} # especially when the gate has failed
        with:
          name: holdfast-shard-${{ matrix.shard }}
          path: shard-${{ matrix.shard }}.json
          overwrite: true # so that a rerun job can replace its result
      - uses: actions/upload-artifact@v7
        if: ${{ failure() }}
        with:
          name: holdfast-reports-${{ matrix.shard }}
          path: runs/**/report.html
          overwrite: true

  merge:
    runs-on: ubuntu-latest
    needs: shard
    if: ${{ !cancelled() }}
    steps:
      - uses: actions/checkout@v7
        with: {repository: OWNER/holdfast, path: .holdfast}
      - uses: actions/setup-go@v7
        with: {go-version-file: .holdfast/go.mod}
      - run: make -C .holdfast install
      - uses: actions/download-artifact@v8
        with:
          pattern: holdfast-shard-*
          # This directory is emptied before each job, even on self-hosted runners.
          path: ${{ runner.temp }}/shards
          merge-multiple: true
      - run: holdfast merge shards/shard-*.json -o gate.json --junit gate.xml
        working-directory: ${{ runner.temp }}
      - uses: actions/upload-artifact@v7
        if: ${{ !cancelled() }}
        with:
          name: holdfast-gate
          path: |
            ${{ runner.temp }}/gate.json
            ${{ runner.temp }}/gate.xml
          overwrite: true
