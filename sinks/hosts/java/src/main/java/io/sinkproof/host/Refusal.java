package io.sinkproof.host;

/** A reason why the host cannot run a sink. The message is for the user. */
final class Refusal extends Exception {
  private static final long serialVersionUID = 1;

  Refusal(String message) {
    super(message);
  }
}
