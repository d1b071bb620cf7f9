package io.pekkoraft.testkit;

import static org.junit.platform.engine.discovery.DiscoverySelectors.selectMethod;

import org.jspecify.annotations.Nullable;
import org.junit.platform.launcher.LauncherDiscoveryRequest;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary;

/** Runs a test through JUnit's launcher, so that another test can inspect the result. */
public final class RunByJUnit {

  private RunByJUnit() {}

  /**
   * Runs one test method.
   *
   * @param property a system property that is set during the run
   * @param parameters the method's parameter types
   */
  public static TestExecutionSummary run(
      Class<?> type, String method, String property, String value, Class<?>... parameters) {
    return run(
        LauncherDiscoveryRequestBuilder.request().selectors(selectMethod(type, method, parameters)),
        property,
        value);
  }

  /** Runs the tests of a request, while a system property is set. */
  public static TestExecutionSummary run(
      LauncherDiscoveryRequestBuilder tests, String property, String value) {
    LauncherDiscoveryRequest request = tests.build();
    SummaryGeneratingListener summary = new SummaryGeneratingListener();
    String before = System.getProperty(property);
    set(property, value);
    try {
      LauncherFactory.create().execute(request, summary);
    } finally {
      set(property, before);
    }
    return summary.getSummary();
  }

  private static void set(String property, @Nullable String value) {
    if (value == null) {
      System.clearProperty(property);
    } else {
      System.setProperty(property, value);
    }
  }
}
