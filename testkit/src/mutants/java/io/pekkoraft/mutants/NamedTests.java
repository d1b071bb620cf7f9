package io.pekkoraft.mutants;

import static org.junit.platform.engine.discovery.DiscoverySelectors.selectMethod;
import static org.junit.platform.launcher.EngineFilter.includeEngines;

import java.io.IOException;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.platform.engine.discovery.MethodSelector;
import org.junit.platform.launcher.LauncherDiscoveryRequest;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary;

/** Runs tests of this module and its dependencies by name, in a given class loader. */
final class NamedTests {
  private NamedTests() {}

  /**
   * @param test as {@code package.Class#method}
   * @return the first failure, or null if the test passed
   * @throws AssertionError if there is no such test, or it was not run
   */
  static @Nullable String failure(ClassLoader loader, String test) {
    try {
      return ofTest(loader, test);
    } catch (ClassNotFoundException e) {
      throw new AssertionError("there is no test " + test, e);
    }
  }

  /**
   * @throws AssertionError if no module has the source of this test
   */
  static void requireSource(String test) throws IOException {
    int hash = test.indexOf('#');
    String type = test.substring(0, hash);
    Path source = Modules.one("src/test/java/" + type.replace('.', '/') + ".java");
    if (!Files.readString(source).contains(" " + test.substring(hash + 1) + "(")) {
      throw new AssertionError("there is no test " + test);
    }
  }

  private static @Nullable String ofTest(ClassLoader loader, String test)
      throws ClassNotFoundException {
    int hash = test.indexOf('#');
    String method = test.substring(hash + 1);
    Class<?> type = loader.loadClass(test.substring(0, hash));
    List<MethodSelector> selected =
        Arrays.stream(type.getDeclaredMethods())
            .filter(candidate -> candidate.getName().equals(method))
            .map((Method found) -> selectMethod(type, found))
            .toList();
    if (selected.isEmpty()) {
      throw new AssertionError("there is no test " + test);
    }
    LauncherDiscoveryRequest request =
        LauncherDiscoveryRequestBuilder.request()
            .selectors(selected)
            .filters(includeEngines("junit-jupiter"))
            .build();
    SummaryGeneratingListener listener = new SummaryGeneratingListener();
    Thread thread = Thread.currentThread();
    ClassLoader before = thread.getContextClassLoader();
    // Pekko loads the classes in its configuration through the context class loader.
    thread.setContextClassLoader(loader);
    try {
      LauncherFactory.create().execute(request, listener);
    } finally {
      thread.setContextClassLoader(before);
    }
    TestExecutionSummary summary = listener.getSummary();
    if (summary.getTestsStartedCount() == 0) {
      throw new AssertionError("no test was run for " + test);
    }
    return summary.getFailures().stream()
        .map(failed -> String.valueOf(failed.getException()))
        .findFirst()
        .orElse(null);
  }
}
