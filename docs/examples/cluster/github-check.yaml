# Runs the checks of sinkproof.yaml. Set the repository variable SINKPROOF_WHEEL to the path or URL of
# your wheel.
# This file is validated against GitHub's schema, but has not run on GitHub.
name: delivery-guarantee
on: [push, pull_request]
permissions:
  contents: read
  security-events: write # the annotations
jobs:
  check:
    runs-on: ubuntu-24.04
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-java@v4 # only for a Java or SQL project
        with:
          distribution: temurin
          java-version: 25
      - name: Install sinkproof
        run: pipx install "$SINKPROOF_WHEEL"
        env:
          SINKPROOF_WHEEL: ${{ vars.SINKPROOF_WHEEL }}
      - name: Allow the namespaces that isolate a worker
        run: sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0
      - name: Build
        run: make .venv/installed # replace this with what builds your program
      - name: Check
        run: |
          mkdir -p findings
          sinkproof check --sarif findings/check.sarif --summary "$GITHUB_STEP_SUMMARY"
      - uses: github/codeql-action/upload-sarif@v3
        if: always() && hashFiles('findings/*.sarif') != ''
        with:
          sarif_file: findings
          category: sinkproof
      - uses: actions/upload-artifact@v4
        if: failure()
        with:
          name: failures
          path: sinkproof-failures
