package io.sinkproof;

/** How many committers a sink has. */
public enum Committers {
  /** It has none. */
  NONE,
  /** Each subtask has one. */
  SUBTASK,
  /** One takes all committables, behind a global partition in the pre-commit topology. */
  GLOBAL
}
