name: holdfast gate
description: Tests your distributed lock with pauses, partitions and lost replies, and fails on bugs
branding:
  icon: lock
  color: blue

inputs:
  run:
    description: >-
      A command that runs tests which use the Python, npm or Maven package, such as pytest. It replaces
      the gate, and Go is not installed.
    default: ""
  program:
    description: >-
      The Go main package that registers your locks (docs/locks.md). Outside a Go module,
      holdfast itself is built instead, and args names your lock files with --lock.
    default: ./cmd/locks
  working-directory:
    description: The directory of that package's module, or of your tests
    default: .
  args:
    description: >-
      Additional arguments for holdfast gate, such as --lock orders.yaml or --baseline known.json.
    default: ""
  quick:
    description: >-
      true makes the gate, or the tests in "run", quick. Set it to github.event_name == 'pull_request',
      and schedule the workflow at night for the whole suite.
    default: ""
  artifact:
    description: The name of the artifact that contains the reports
    default: holdfast

runs:
  using: composite
  steps:
    - id: module
      shell: bash
      working-directory: ${{ inputs.working-directory }}
      run: |
        if [ -f go.mod ]; then own=true module=$PWD; else own=false module=$GITHUB_ACTION_PATH; fi
        printf 'own=%s\npath=%s\n' "$own" "$module" >>"$GITHUB_OUTPUT"
    - uses: actions/setup-go@v7
      if: ${{ inputs.run == '' }}
      with:
        go-version-file: ${{ steps.module.outputs.path }}/go.mod
        cache: ${{ steps.module.outputs.own }} # its key must be a file in the workspace
        cache-dependency-path: ${{ inputs.working-directory }}/go.sum
    # The job summary and the annotations are written automatically.
    - shell: bash
      working-directory: ${{ inputs.working-directory }}
      env:
        RUN: ${{ inputs.run }}
        HOLDFAST_QUICK: ${{ inputs.quick || env.HOLDFAST_QUICK }}
        PROGRAM: ${{ inputs.program }}
        ARGS: ${{ inputs.args }}
      run: |
        out="$RUNNER_TEMP/holdfast"
        mkdir -p "$out"
        if [ -n "$RUN" ] && [ -n "$ARGS" ]; then
          echo "holdfast: the inputs run and args cannot be used together: args is for the gate, which run replaces" >&2
          exit 64
        elif [ -n "$RUN" ]; then
          HOLDFAST_REPORTS="$out" exec bash -eo pipefail -c "$RUN"
        elif [ -f go.mod ]; then
          go build -o "$RUNNER_TEMP/locks" "$PROGRAM"
          export HOLDFAST_COMMAND="go run $PROGRAM" # for the replay commands in reports
        else
          go build -C "$GITHUB_ACTION_PATH" -trimpath -o "$RUNNER_TEMP/locks" ./cmd/holdfast
        fi
        case "${HOLDFAST_QUICK:-}" in 1 | true) ARGS="--quick $ARGS" ;; esac
        "$RUNNER_TEMP/locks" gate --out "$out/runs" -o "$out/gate.json" --junit "$out/gate.xml" $ARGS
    - uses: actions/upload-artifact@v7
      if: ${{ !cancelled() }} # especially when the gate has failed
      with:
        name: ${{ inputs.artifact }}
        path: ${{ runner.temp }}/holdfast
        overwrite: true
