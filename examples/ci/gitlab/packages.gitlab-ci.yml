# For tests that use the Python, npm or Maven package. Copy .holdfast and the job for your
# language into .gitlab-ci.yml. The package's files are in vendor/ (docs/install.md#packages).
# The default branch and scheduled pipelines get the full searches, and other branches get quick ones.
.holdfast:
  rules:
    - if: $CI_PIPELINE_SOURCE == "schedule" || $CI_COMMIT_BRANCH == $CI_DEFAULT_BRANCH
    - if: $CI_PIPELINE_SOURCE != "merge_request_event" # its branch has a pipeline already
      variables:
        HOLDFAST_QUICK: "1"
  before_script: # for tests with postgres or migrate
    - apt-get update -q && apt-get install -qy --no-install-recommends postgresql
  artifacts:
    when: always # especially when a test has failed
    paths:
      - holdfast-reports/
    reports:
      junit: [junit.xml, target/surefire-reports/TEST-*.xml]

holdfast-python:
  extends: .holdfast
  image: python:3.15
  script:
    - pip install ./vendor/holdfast-*.whl -r requirements.txt
    - pytest --junitxml junit.xml -o junit_logging=system-out

holdfast-node:
  extends: .holdfast
  image: node:26
  script:
    - npm ci # package.json has "holdfast": "file:vendor/holdfast-VERSION.tgz"
    - node --test --test-reporter spec --test-reporter-destination stdout --test-reporter junit --test-reporter-destination junit.xml

holdfast-java:
  extends: .holdfast
  image: maven:3-eclipse-temurin-25
  script:
    - mvn -B -q install:install-file -Dfile="$(ls vendor/holdfast-*.jar)" -DpomFile="$(ls vendor/holdfast-*.pom)"
    - mvn -B test
