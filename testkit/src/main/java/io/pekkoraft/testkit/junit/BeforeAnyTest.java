package io.pekkoraft.testkit.junit;

import io.pekkoraft.testkit.fullstack.process.Injection;
import org.apache.pekko.annotation.InternalApi;
import org.junit.platform.launcher.LauncherSession;
import org.junit.platform.launcher.LauncherSessionListener;

/**
 * Prepares the JVM for simulations before a test with a real actor system can load Pekko's classes.
 * JUnit's launcher finds this class as a service, and nothing else may refer to it, because the
 * launcher is an optional dependency.
 */
@InternalApi
public final class BeforeAnyTest implements LauncherSessionListener {
  /** Called by JUnit. */
  public BeforeAnyTest() {}

  @Override
  public void launcherSessionOpened(LauncherSession session) {
    Injection.install();
  }
}
