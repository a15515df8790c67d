package io.sinkproof.connect;

import io.sinkproof.Contract;
import io.sinkproof.Guarantee;
import io.sinkproof.Service;
import java.net.MalformedURLException;
import java.net.URL;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.connect.connector.Connector;
import org.apache.kafka.connect.runtime.isolation.PluginClassLoader;

/**
 * Decides where the Connector instance runs. A cluster starts it on one worker, so tasks on the
 * others cannot see what it keeps in static fields. A second class loader for its plugin stands for
 * that other worker.
 */
final class Placement {
  private static final String OPTION = "connector_worker";
  private static final String OTHER = "other";

  private final Class<? extends Connector> besideTasks;
  private final Class<? extends Connector> elsewhere;

  Placement(Class<? extends Connector> type) throws ClassNotFoundException, MalformedURLException {
    besideTasks = type;
    ClassLoader loader = type.getClassLoader();
    if (loader instanceof PluginClassLoader own) {
      loader = new PluginClassLoader(new URL(own.location()), own.getURLs(), own.getParent());
    }
    elsewhere = loader.loadClass(type.getName()).asSubclass(Connector.class);
  }

  /** Returns the options that it adds to the contract. */
  List<?> options(Consumer<String> cautions) {
    if (elsewhere == besideTasks) {
      cautions.accept(
          "the connector is not on --plugin-path, so its tasks always shared a worker with it");
      return List.of();
    }
    Contract contract = new Contract(Service.KAFKA, Guarantee.AT_LEAST_ONCE, "", "");
    return (List<?>) contract.choice(OPTION, "same", OTHER).toMap().get("options");
  }

  /** Takes the options of a run. */
  Connector newConnector(Map<String, ?> options) {
    Class<? extends Connector> type = OTHER.equals(options.get(OPTION)) ? elsewhere : besideTasks;
    Thread thread = Thread.currentThread();
    ClassLoader before = thread.getContextClassLoader();
    thread.setContextClassLoader(type.getClassLoader());
    try {
      return Utils.newInstance(type);
    } finally {
      thread.setContextClassLoader(before);
    }
  }
}
