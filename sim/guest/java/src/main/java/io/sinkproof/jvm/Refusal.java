package io.sinkproof.jvm;

/** A reason why the host cannot run a sink. The message is for the user. */
public class Refusal extends Exception {
  private static final long serialVersionUID = 1;

  /** Takes a message without a final period. */
  public Refusal(String message) {
    super(Secrets.mask(message));
  }
}
