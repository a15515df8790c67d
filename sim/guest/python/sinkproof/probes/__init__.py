"""Probes of the clauses on which the models of Google's services rest.

Run `python -m sinkproof.probes --help`. The modules of this package are private.
"""
