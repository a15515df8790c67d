"""Runs a sink for `sinkproof check`; see sim/guest/PROTOCOL.md. Private."""
