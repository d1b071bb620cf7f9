package io.pekkoraft.testkit.junit;

import io.pekkoraft.annotation.StableApi;
import io.pekkoraft.testkit.Cluster;
import io.pekkoraft.testkit.RaftTestKit;
import java.lang.reflect.Method;
import java.util.stream.LongStream;
import org.junit.platform.commons.support.AnnotationSupport;

/**
 * The JUnit extension that passes a {@link Cluster} to a test method. {@link RaftTest} uses it
 * automatically. For plain {@code @Test} methods, register it with a kit:
 *
 * <pre>{@code
 * @RegisterExtension
 * final RaftExtension raft = RaftExtension.of(RaftTestKit.of(Counter::new).members(5).seed(7));
 * }</pre>
 *
 * <p>Each test gets its own cluster, which starts when the test first needs it. If the test fails,
 * a report lists its steps and the command that repeats the run. The report is printed to standard
 * error and attached to the failure.
 */
@StableApi
public final class RaftExtension extends ClusterExtension {
  private static final Kind KIND =
      new Kind(Cluster.class, RaftTest.class, RaftExtension::seeds, DeclaredKit::ofRaftTest);

  /** Used by {@link RaftTest}, which takes the kit from the annotation or the test class. */
  RaftExtension() {
    super(KIND, null, false);
  }

  private RaftExtension(RaftTestKit kit) {
    super(KIND, instances -> new SeededKit.OfRaft(kit), false);
  }

  /**
   * Returns an extension to register in a class whose {@code @Test} methods take a {@link Cluster}.
   */
  public static RaftExtension of(RaftTestKit kit) {
    return new RaftExtension(kit);
  }

  private static LongStream seeds(Method test) {
    RaftTest annotation = AnnotationSupport.findAnnotation(test, RaftTest.class).orElseThrow();
    return Seeds.wanted(annotation.seeds(), annotation.firstSeed());
  }
}
