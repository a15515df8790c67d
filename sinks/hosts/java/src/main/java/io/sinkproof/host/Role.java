package io.sinkproof.host;

import java.util.Map;

/** The calls of a writer or of a committer. All are made on the operator's thread. */
abstract class Role {
  private String call = "open";

  /** Makes the call that a command asks for, and returns the keys of the reply. */
  abstract Map<String, Object> perform(Command command) throws Exception;

  /** Closes whatever has been opened. */
  abstract void close() throws Exception;

  /** Returns the name of the method in progress, for the report of a failure. */
  final String call() {
    return call;
  }

  final void calling(String method) {
    call = method;
  }
}
