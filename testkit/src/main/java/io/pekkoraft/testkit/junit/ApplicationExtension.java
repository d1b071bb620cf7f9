package io.pekkoraft.testkit.junit;

import io.pekkoraft.annotation.StableApi;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import java.lang.reflect.Method;
import java.util.stream.LongStream;
import org.junit.platform.commons.support.AnnotationSupport;

/**
 * The JUnit extension that passes an {@link ApplicationCluster} to a test method. {@link
 * ApplicationTest} uses it automatically. For plain {@code @Test} methods, register it with a kit:
 *
 * <pre>{@code
 * @RegisterExtension
 * final ApplicationExtension shop = ApplicationExtension.of(ApplicationTestKit.of(this::main).seed(7));
 * }</pre>
 *
 * <p>Each test gets its own cluster, which starts when the test first needs it. The invariants are
 * checked once more when the test has passed, and the cluster is closed after the test. If the test
 * fails, a report lists its steps and the command that repeats the run. The report is printed to
 * standard error and attached to the failure.
 */
@StableApi
public final class ApplicationExtension extends ClusterExtension {
  private static final Kind KIND =
      new Kind(
          ApplicationCluster.class,
          ApplicationTest.class,
          ApplicationExtension::seeds,
          (method, instances) -> DeclaredKit.ofApplicationTest(instances));

  /** Used by {@link ApplicationTest}, which takes the kit from the test class. */
  ApplicationExtension() {
    super(KIND, null, false);
  }

  private ApplicationExtension(ApplicationTestKit kit) {
    super(KIND, instances -> new SeededKit.OfApplication(kit), false);
  }

  /**
   * Returns an extension to register in a class whose {@code @Test} methods take an {@link
   * ApplicationCluster}.
   */
  public static ApplicationExtension of(ApplicationTestKit kit) {
    return new ApplicationExtension(kit);
  }

  private static LongStream seeds(Method test) {
    ApplicationTest annotation =
        AnnotationSupport.findAnnotation(test, ApplicationTest.class).orElseThrow();
    return Seeds.wanted(annotation.seeds(), annotation.firstSeed());
  }
}
