# For tests that use the Python package. Copy to .github/workflows/. For the npm or Maven package, or
# for holdfast.Check, replace the steps that install and run the tests. The package's file is in
# vendor/ (docs/install.md#packages).
name: holdfast tests

on:
  pull_request:
  schedule:
    - cron: "17 2 * * *"

permissions:
  contents: read

jobs:
  test:
    runs-on: ubuntu-latest
    env:
      # A pull request gets quick searches, and the night gets the full ones.
      HOLDFAST_QUICK: ${{ github.event_name == 'pull_request' }}
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-python@v7
        with:
          python-version: "3.15"
      # For tests with postgres or migrate. GitHub's own runners have it already.
      - run: test -d /usr/lib/postgresql || (sudo apt-get update && sudo apt-get install -y postgresql)
      - run: pip install ./vendor/holdfast-*.whl -r requirements.txt
      - run: pytest
      - uses: actions/upload-artifact@v7
        if: ${{ failure() }}
        with:
          name: holdfast-reports
          path: holdfast-reports
