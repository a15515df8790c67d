"""Runs a sink for `sinkproof check`, by docs/host-protocol.md. This package is private."""
