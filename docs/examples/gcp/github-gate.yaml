# Gates flink-connector-gcp with the files of this folder, copied to gate/. An earlier job must upload
# the folder of jars as the artifact `lib`. Set the repository variable SINKPROOF_WHEEL to your wheel.
# This file is validated against GitHub's schema, but has not run on GitHub.
name: delivery-guarantee
on: workflow_call
permissions:
  contents: read
jobs:
  gate:
    runs-on: ubuntu-24.04
    strategy:
      fail-fast: false
      matrix:
        checks:
          - bigquery-buffered bigquery-buffered-sql bigquery-sequences bigquery-cdc
          - bigquery-default bigquery-sql bigquery-pooled bigquery-avro bigquery-protobuf
          - bigquery-loads bigquery-loads-sql bigquery-parquet
          - bigtable bigtable-sql bigtable-changes bigtable-families
          - pubsub pubsub-sql pubsub-tuned
          - spanner spanner-sql
          - tasks tasks-sql tasks-metadata tasks-channels
    defaults:
      run:
        working-directory: gate
    steps:
      - uses: actions/checkout@v4
      - uses: actions/setup-java@v4
        with:
          distribution: temurin
          java-version: 17
      - uses: actions/download-artifact@v4
        with:
          name: lib
          path: gate/lib
      - run: pipx install "$SINKPROOF_WHEEL"
        env:
          SINKPROOF_WHEEL: ${{ vars.SINKPROOF_WHEEL }}
      - run: javac -g -proc:none -d classes -cp "lib/*:$(sinkproof --print-jar)" *.java
      - run: SINKPROOF_REPORT=long sinkproof check ${{ matrix.checks }}
      - uses: actions/upload-artifact@v4
        if: failure()
        with:
          name: failures-${{ strategy.job-index }}
          path: gate/sinkproof-failures
