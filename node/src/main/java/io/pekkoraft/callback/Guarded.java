package io.pekkoraft.callback;

import io.pekkoraft.message.RequestTrace;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * A proxy that protects members from failures of an observer or a tracer, by the rules of {@link
 * UserCode}. A call that throws or returns null is logged and delegated to a no-op fallback. Only
 * the first failure is logged as a warning, since the failure may recur with every request.
 */
public final class Guarded implements InvocationHandler {
  private static final Logger LOG = LoggerFactory.getLogger(Guarded.class);

  private final Object target;
  private final Object fallback;
  private final AtomicBoolean hasWarned;

  private Guarded(Object target, Object fallback, AtomicBoolean hasWarned) {
    this.target = target;
    this.fallback = fallback;
    this.hasWarned = hasWarned;
  }

  /**
   * Wraps the factory's result in a proxy. The traces that a tracer returns are wrapped too.
   *
   * @param type a public interface
   * @return the proxy, or the unwrapped {@code fallback} if the factory fails or returns the
   *     fallback
   */
  public static <T> T of(Class<T> type, Supplier<T> factory, T fallback) {
    T target =
        UserCode.call(
            factory,
            thrown -> {
              LOG.warn("No {} could be made; going on without it.", type.getSimpleName(), thrown);
              return fallback;
            });
    return type.cast(around(type, target, fallback, new AtomicBoolean()));
  }

  @SuppressWarnings("ReferenceEquality") // callers recognize the fallback and skip work
  private static Object around(
      Class<?> type, Object target, Object fallback, AtomicBoolean hasWarned) {
    return target == fallback
        ? fallback
        : Proxy.newProxyInstance(
            type.getClassLoader(), new Class<?>[] {type}, new Guarded(target, fallback, hasWarned));
  }

  @Override
  public @Nullable Object invoke(Object proxy, Method method, Object @Nullable [] arguments)
      throws ReflectiveOperationException {
    Class<?> type = method.getReturnType();
    Object result;
    try {
      result = method.invoke(target, arguments);
    } catch (InvocationTargetException wrapped) {
      UserCode.rethrowIfFatal(wrapped.getTargetException());
      return failed(method, arguments, wrapped.getTargetException());
    }
    if (result == null && type != void.class) {
      return failed(method, arguments, new NullPointerException("it returned null"));
    }
    return result != null && type == RequestTrace.class
        ? around(type, result, method.invoke(fallback, arguments), hasWarned)
        : result;
  }

  private @Nullable Object failed(Method method, Object @Nullable [] arguments, Throwable thrown)
      throws ReflectiveOperationException {
    LOG.atLevel(hasWarned.getAndSet(true) ? Level.DEBUG : Level.WARN)
        .setCause(thrown)
        .log(
            "{}.{} failed, and the member goes on. Further failures are logged at DEBUG.",
            target.getClass().getName(),
            method.getName());
    return method.invoke(fallback, arguments);
  }
}
