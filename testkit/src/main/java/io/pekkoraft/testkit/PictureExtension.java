package io.pekkoraft.testkit;

import io.pekkoraft.annotation.StableApi;
import io.pekkoraft.testkit.engine.Pictures;
import io.pekkoraft.testkit.engine.Pictures.Wanted;
import io.pekkoraft.testkit.search.KitOptions;
import java.util.Optional;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.TestInstanceFactoryContext;
import org.junit.jupiter.api.extension.TestInstancePreConstructCallback;

/**
 * A JUnit extension that writes a {@link Picture} of each failed test, or of every test with {@code
 * -Draft.picture=all}. The picture shows the last {@link Cluster} or {@code ApplicationCluster}
 * that the test created, even if it was created in a field initializer. To use the extension, add
 * {@code @ExtendWith(PictureExtension.class)} to a class with plain {@code @Test} methods.
 */
@StableApi
public final class PictureExtension
    implements TestInstancePreConstructCallback, BeforeEachCallback, AfterEachCallback {

  @Override
  public void preConstructTestInstance(
      TestInstanceFactoryContext instance, ExtensionContext context) {
    Pictures.beginScenario();
  }

  /**
   * Starts recording if it has not started yet. Recording normally starts when the test instance is
   * constructed, but JUnit may reuse one instance for several tests.
   */
  @Override
  public void beforeEach(ExtensionContext context) {
    KitOptions.check();
    if (!Pictures.isScenario()) {
      Pictures.beginScenario();
    }
  }

  @Override
  public void afterEach(ExtensionContext context) {
    Picture picture = Pictures.endScenario();
    Optional<Throwable> failure = context.getExecutionException();
    if (picture == null || (failure.isEmpty() && Pictures.wanted() != Wanted.ALL)) {
      return;
    }
    String name =
        context.getRequiredTestClass().getSimpleName()
            + "-"
            + context.getRequiredTestMethod().getName();
    if (failure.isPresent()) {
      Pictures.writeFailed(name, picture, failure.get());
    } else {
      Pictures.write(name, picture);
    }
  }
}
