package io.sinkproof.jvm;

/** A gap in sinkproof, for which the sink must not be blamed. */
public final class Unsupported extends UnsupportedOperationException {
  private static final long serialVersionUID = 1;

  /** Takes a message for the user. */
  public Unsupported(String message) {
    super(Secrets.mask(message));
  }
}
