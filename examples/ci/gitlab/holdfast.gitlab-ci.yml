# Copy into .gitlab-ci.yml. PROGRAM is the Go main package that registers your locks
# (docs/locks.md). The merge request shows new and fixed findings by
# comparing with the target branch, so the job runs there too.
holdfast:
  image: golang:1.27
  rules:
    - if: $CI_PIPELINE_SOURCE == "merge_request_event"
    - if: $CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH
  variables:
    PROGRAM: ./cmd/locks
  script:
    - locks="$(mktemp -d)/locks"
    - go build -o "$locks" "$PROGRAM"
    - export HOLDFAST_COMMAND="go run $PROGRAM" # for the replay commands in reports
    - mkdir -p holdfast
    - >-
      "$locks" gate --out holdfast/runs -o holdfast/gate.json --junit holdfast/gate.xml
      --code-quality holdfast/quality.json --summary holdfast/summary.md
  artifacts:
    when: always # especially when the gate has failed
    expose_as: holdfast
    paths:
      - holdfast/
    reports:
      junit: holdfast/gate.xml
      codequality: holdfast/quality.json
