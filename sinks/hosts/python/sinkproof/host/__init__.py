"""Runs a sink for `sinkproof check`; see docs/architecture.md#host-protocol. Private."""
