package io.sinkproof.flink;

import io.sinkproof.jvm.Unsupported;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Implements one of Flink's internal interfaces by the names of its methods, which differ between
 * versions. A method that was not given does nothing if it is void, and otherwise throws.
 */
final class Facade<T> implements InvocationHandler {
  private final Class<T> type;
  private final Map<String, Function<Object[], Object>> methods = new HashMap<>();

  Facade(Class<T> type) {
    this.type = type;
  }

  Facade<T> returns(String method, Object value) {
    return computes(method, arguments -> value);
  }

  Facade<T> computes(String method, Function<Object[], Object> body) {
    methods.put(method, body);
    return this;
  }

  Facade<T> does(String method, Consumer<Object[]> body) {
    return computes(
        method,
        arguments -> {
          body.accept(arguments);
          return null;
        });
  }

  /** Adds a getter that returns what the setter was given. */
  Facade<T> keeps(String property) {
    Object[] value = {null};
    return does("set" + property, arguments -> value[0] = arguments[0])
        .computes("get" + property, arguments -> value[0]);
  }

  T build() {
    return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, this));
  }

  @Override
  public Object invoke(Object proxy, Method method, Object[] arguments) throws Throwable {
    Function<Object[], Object> body = methods.get(method.getName());
    if (body != null) {
      return body.apply(arguments);
    } else if (method.getName().equals("equals")) {
      return proxy == arguments[0];
    } else if (method.getDeclaringClass() == Object.class) {
      return method.invoke(this, arguments);
    } else if (method.isDefault()) {
      return InvocationHandler.invokeDefault(proxy, method, arguments);
    } else if (method.getReturnType() == void.class) {
      return null;
    }
    throw new Unsupported(
        "sinkproof does not support Flink's " + type.getSimpleName() + "." + method.getName());
  }
}
