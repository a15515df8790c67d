"""Runs inside the Python processes of a worker under `sinkproof check`. Private."""
