package io.sinkproof.connect;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;

/** Stands in front of the logger of Kafka's WorkerSinkTask, and notes its warnings. */
record Warnings(Object logger) implements InvocationHandler {
  /** The arguments stay out, so that the report can count each warning once. */
  @Override
  public Object invoke(Object proxy, Method method, Object[] arguments) throws Throwable {
    TaskWorker worker = method.getName().equals("warn") ? TaskWorker.current() : null;
    if (worker != null && arguments[0] instanceof String format) {
      String text = format.replaceFirst("^\\{} ", "").replaceAll("\\{}(/\\{})?", "...");
      worker.note("the worker warned: " + text);
    }
    try {
      return method.invoke(logger, arguments);
    } catch (InvocationTargetException e) {
      throw e.getCause();
    }
  }
}
