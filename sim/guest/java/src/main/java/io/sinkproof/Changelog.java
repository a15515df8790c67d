package io.sinkproof;

/** The kinds of change that a sink accepts; see {@link Row#kind}. */
public enum Changelog {
  /** Inserts, updates and deletes by key: +I, +U and -D. */
  UPSERTS,
  /** Also -U before each +U. Both -U and -D repeat the row that they retract. */
  RETRACTIONS
}
