"""Runs a sink for `sinkproof check`; see docs/project/host-protocol.md. Private."""
