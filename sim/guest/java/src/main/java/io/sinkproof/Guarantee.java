package io.sinkproof;

/** A delivery guarantee. */
public enum Guarantee {
  /** No record is lost. */
  AT_LEAST_ONCE,
  /** No record is lost, and writing a record again does not change the destination. */
  EFFECTIVELY_ONCE,
  /** Each record takes effect once. */
  EXACTLY_ONCE
}
