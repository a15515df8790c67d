# Checks the sink of a Maven project that is laid out like `sinkproof new-sink --language java`.
# Set the repository variable SINKPROOF_IMAGE to an image built from tools/package/Dockerfile.
# This file is validated against GitHub's schema, but has not run on GitHub.
name: delivery-guarantee
on: [push, pull_request]
permissions:
  contents: read
jobs:
  check:
    runs-on: ubuntu-latest
    container: ${{ vars.SINKPROOF_IMAGE }}
    steps:
      - uses: actions/checkout@v4
      - run: make check FLAGS="--out failures --summary $GITHUB_STEP_SUMMARY"
      - uses: actions/upload-artifact@v4
        if: failure()
        with:
          name: failures
          path: failures
