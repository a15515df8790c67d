"""Runs a sink for `sinkproof check`, by docs/architecture.md#host-protocol. This package is private."""
