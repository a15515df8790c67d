package io.sinkproof;

/** What becomes of a row that cannot be written. For dead letters, see {@link Contract}. */
public enum FailurePolicy {
  /** The job fails, and no checkpoint passes the row. */
  FAIL,
  /** The row is left out, and the job goes on. */
  DROP
}
