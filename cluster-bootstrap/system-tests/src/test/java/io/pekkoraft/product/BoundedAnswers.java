package io.pekkoraft.product;

import io.pekkoraft.api.StateMachine;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;

/** Wraps a state machine, and checks that no small request makes it build a large answer. */
final class BoundedAnswers {
  private static final int MOST_BYTES = 5 << 20;

  private BoundedAnswers() {}

  static StateMachine of(Run run, StateMachine inner) {
    InvocationHandler handler =
        (proxy, method, arguments) -> {
          try {
            Object result = method.invoke(inner, arguments);
            int length = result instanceof byte[] bytes ? bytes.length : 0;
            run.require(
                length <= MOST_BYTES,
                Invariant.EXTREMES_ARE_SAFE,
                () -> method.getName() + " has answered with " + length + " bytes");
            return result;
          } catch (InvocationTargetException thrown) {
            throw thrown.getCause();
          }
        };
    Class<?> type = inner.getClass();
    return (StateMachine)
        Proxy.newProxyInstance(type.getClassLoader(), type.getInterfaces(), handler);
  }
}
