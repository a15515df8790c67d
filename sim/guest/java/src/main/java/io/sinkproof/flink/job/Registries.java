package io.sinkproof.flink.job;

import java.util.List;

/** Leads Confluent's client to sinkproof's schema registry. The other side is responses.c. */
public final class Registries {
  private Registries() {}

  /**
   * Takes the client's list of URLs. The new one names the first, so that a response which --setup
   * declares for it still applies.
   */
  public static List<String> redirect(Object urls) {
    if (!(urls instanceof List<?> all) || all.isEmpty()) {
      return List.of();
    }
    String place = all.get(0).toString().strip().replaceAll("^\\w+://([^/]*@)?|/+$", "");
    return List.of(JobPatcher.MODELS + "/sinkproof-registry/" + place + "/-");
  }
}
