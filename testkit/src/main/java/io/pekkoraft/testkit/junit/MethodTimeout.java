package io.pekkoraft.testkit.junit;

import com.typesafe.config.ConfigFactory;
import java.lang.management.ManagementFactory;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Method;
import java.time.Duration;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assertions;
import org.junit.jupiter.api.TestTemplate;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.platform.commons.support.AnnotationSupport;
import org.opentest4j.AssertionFailedError;

/**
 * The limit that {@link Timeout} or JUnit's configuration sets for a method. JUnit applies it only
 * to the first run of a test, so this class applies it to each further run.
 *
 * @param separateThread is asked only in a further run, because JUnit 5.8 has no thread modes
 */
record MethodTimeout(Duration limit, BooleanSupplier separateThread) {
  private static final String SETTINGS = "junit.jupiter.execution.timeout.";
  private static final Pattern DURATION = Pattern.compile("\\d{1,18} ?([nμm]?s|[mhd])?");
  private static final Pattern MESSAGE =
      Pattern.compile("(timed out after|execution exceeded timeout of) \\d+ ");

  /** Returns the limit of the test method, which its class or an enclosing class may set. */
  static Optional<MethodTimeout> ofTest(ExtensionContext context) {
    Stream<AnnotatedElement> outwards =
        Stream.iterate(
                Optional.of(context),
                Optional::isPresent,
                inner -> inner.flatMap(ExtensionContext::getParent))
            .flatMap(level -> level.flatMap(ExtensionContext::getElement).stream());
    boolean template = AnnotationSupport.isAnnotated(context.getTestMethod(), TestTemplate.class);
    return of(context, outwards, template ? "testtemplate" : "test", "testable");
  }

  /**
   * @param kind {@code beforeeach} or {@code aftereach}
   */
  static Optional<MethodTimeout> ofLifecycle(ExtensionContext context, Method method, String kind) {
    return of(context, Stream.of(method), kind, "lifecycle");
  }

  private static Optional<MethodTimeout> of(
      ExtensionContext context, Stream<AnnotatedElement> annotated, String kind, String family) {
    String mode = setting(context, "mode").orElse("");
    if (mode.equals("disabled") || (mode.equals("disabled_on_debug") && isDebugged())) {
      return Optional.empty();
    }
    boolean separate = setting(context, "thread.mode.default").orElse("").equals("separate_thread");
    return annotated
        .flatMap(element -> AnnotationSupport.findAnnotation(element, Timeout.class).stream())
        .findFirst()
        .map(timeout ->
            new MethodTimeout(
                Duration.ofNanos(timeout.unit().toNanos(timeout.value())),
                () ->
                    timeout.threadMode() == Timeout.ThreadMode.INFERRED
                        ? separate
                        : timeout.threadMode() == Timeout.ThreadMode.SEPARATE_THREAD))
        .or(() ->
            Stream.of(kind + ".method.", family + ".method.", "")
                .flatMap(prefix -> setting(context, prefix + "default").stream())
                .filter(DURATION.asMatchPredicate())
                .map(MethodTimeout::duration)
                .filter(Duration::isPositive)
                .findFirst()
                .map(limit -> new MethodTimeout(limit, () -> separate)));
  }

  private static Optional<String> setting(ExtensionContext context, String name) {
    return context
        .getConfigurationParameter(SETTINGS + name)
        .map(value -> value.strip().toLowerCase(Locale.ROOT));
  }

  /** Unlike HOCON, JUnit writes "μs", and takes a bare number as seconds. */
  static Duration duration(String text) {
    String hocon = text.replace('μ', 'u').replaceFirst("\\d$", "$0s");
    return ConfigFactory.parseMap(Map.of("limit", hocon)).getDuration("limit");
  }

  private static boolean isDebugged() {
    return ManagementFactory.getRuntimeMXBean().getInputArguments().stream()
        .anyMatch(option -> option.startsWith("-agentlib:jdwp") || option.startsWith("-Xrunjdwp"));
  }

  /** Returns whether one of JUnit's limits on real time has caused the failure. */
  static boolean hasCaused(Throwable failure) {
    return (failure.getClass() == TimeoutException.class || failure instanceof AssertionFailedError)
        && MESSAGE.matcher(Objects.toString(failure.getMessage())).find();
  }

  /** Runs a method, and interrupts it at the limit. */
  void run(Method method, Runnable call) throws TimeoutException {
    if (separateThread.getAsBoolean()) {
      Assertions.assertTimeoutPreemptively(limit, call::run, method.getName() + "()");
      return;
    }
    Thread thread = Thread.currentThread();
    CompletableFuture<Boolean> late =
        new CompletableFuture<Boolean>()
            .completeOnTimeout(true, limit.toNanos(), TimeUnit.NANOSECONDS);
    CompletableFuture<Void> alarm =
        late.thenAccept(expired -> {
          if (expired) {
            thread.interrupt();
          }
        });
    try {
      call.run();
    } catch (Throwable failure) {
      if (late.complete(false)) {
        throw failure;
      }
    }
    late.complete(false);
    if (late.join()) {
      alarm.join();
      var unused = Thread.interrupted();
      throw new TimeoutException(
          method.getName() + "() timed out after " + limit.toMillis() + " milliseconds");
    }
  }
}
