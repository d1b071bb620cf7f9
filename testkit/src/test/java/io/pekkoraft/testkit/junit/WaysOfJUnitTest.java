package io.pekkoraft.testkit.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertTimeoutPreemptively;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.message.PeerMessage.Heartbeat;
import io.pekkoraft.testkit.Cluster;
import io.pekkoraft.testkit.Hold;
import io.pekkoraft.testkit.RaftTestKit;
import io.pekkoraft.testkit.RunByJUnit;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import java.io.IOException;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.RepeatedTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.listeners.TestExecutionSummary;

/**
 * Runs both annotations in each of JUnit's ways to share a fixture, and to nest, repeat, time and
 * parallelize a test. Each sample has two orders, so the kit has to run it again by itself.
 */
@Tag("slow")
class WaysOfJUnitTest {
  private static final AtomicInteger RUNS = new AtomicInteger();
  private static final Duration MINUTE = Duration.ofMinutes(1);
  private static final RaftTestKit GROUP = RaftTestKit.protocol();
  private static final ApplicationTestKit PROCESSES =
      ApplicationTestKit.ofGuardian(name -> Behaviors.ignore()).processes(2);

  private static void twoOrders(Cluster cluster) {
    var answer = cluster.group(cluster.awaitLeader()).propose(new byte[8], MINUTE);
    assertThat(cluster.await(answer)).isInstanceOf(Outcome.Committed.class);
    Hold<Heartbeat> hold = cluster.hold(Heartbeat.class);
    cluster.await("heartbeats", MINUTE, () -> hold.messages().size() == 2);
    hold.end();
    cluster.inEveryOrder(hold).run();
    RUNS.incrementAndGet();
  }

  private static void twoOrders(ApplicationCluster cluster) {
    cluster.hold(Integer.class);
    for (int number = 1; number <= 2; number++) {
      ActorRefResolver.get(cluster.system("b"))
          .resolveActorRef("pekko://application@a:2551/user")
          .tell(number);
    }
    cluster.inEveryOrder().run();
    RUNS.incrementAndGet();
  }

  /** The two tests of most samples. */
  abstract static class Both {
    void check() throws IOException {}

    @RaftTest
    void group(Cluster cluster) throws IOException {
      twoOrders(cluster);
      check();
    }

    @ApplicationTest
    void processes(ApplicationCluster cluster) throws IOException {
      twoOrders(cluster);
      check();
    }
  }

  abstract static class WithKits extends Both {
    final RaftTestKit group = GROUP.drift(0.01);
    final ApplicationTestKit processes = PROCESSES.drift(0.01);
  }

  static class Outer {
    final RaftTestKit group = GROUP.drift(0.01);
    final ApplicationTestKit processes = PROCESSES.drift(0.01);

    @Nested
    class Inner extends Both {}
  }

  @TestInstance(TestInstance.Lifecycle.PER_CLASS)
  static class PerClass extends WithKits {
    @TempDir Path directory;

    @BeforeEach
    void write(@TempDir Path another) throws IOException {
      Files.createFile(directory.resolve("once"));
      Files.createFile(another.resolve("once"));
    }
  }

  static class Closing extends Both {
    private static final AtomicInteger OPEN = new AtomicInteger();
    @AutoClose final AutoCloseable resource = OPEN::decrementAndGet;

    @BeforeEach
    void open() {
      OPEN.incrementAndGet();
    }

    @AfterAll
    static void all_are_closed() {
      assertThat(OPEN).hasValue(0);
    }
  }

  @ParameterizedClass
  @ValueSource(ints = 7)
  static class ParameterInField extends Both {
    @Parameter int number;

    @Override
    void check() {
      assertThat(number).isEqualTo(7);
    }
  }

  @ParameterizedClass
  @ValueSource(ints = 7)
  static class ParameterInConstructor extends Both {
    ParameterInConstructor(int number) {
      assertThat(number).isEqualTo(7);
    }
  }

  @Execution(ExecutionMode.CONCURRENT)
  static class Parallel extends Both {}

  @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  static class OnAnotherThread extends Both {}

  static class Preemptive {
    @RaftTest
    void group(Cluster cluster) {
      assertTimeoutPreemptively(MINUTE, () -> twoOrders(cluster));
    }

    @ApplicationTest
    void processes(ApplicationCluster cluster) {
      assertTimeoutPreemptively(MINUTE, () -> twoOrders(cluster));
    }
  }

  @Retention(RetentionPolicy.RUNTIME)
  @RaftTest
  @interface OurGroupTest {}

  @Retention(RetentionPolicy.RUNTIME)
  @ApplicationTest
  @interface OurProcessesTest {}

  static class Composed {
    @OurGroupTest
    void group(Cluster cluster) {
      twoOrders(cluster);
    }

    @OurProcessesTest
    void processes(ApplicationCluster cluster) {
      twoOrders(cluster);
    }
  }

  static class Registered {
    @RegisterExtension static final RaftExtension RAFT = RaftExtension.of(GROUP);
    @RegisterExtension final ApplicationExtension application = ApplicationExtension.of(PROCESSES);

    @BeforeAll
    static void takes_another_parameter(TestInfo test) {}

    @RepeatedTest(1)
    void group(Cluster cluster) {
      twoOrders(cluster);
    }

    @ParameterizedTest
    @ValueSource(ints = 7)
    void processes(int number, ApplicationCluster cluster) {
      twoOrders(cluster);
      assertThat(number).isEqualTo(7);
    }
  }

  static final class Database implements BeforeEachCallback {
    @Override
    public void beforeEach(ExtensionContext context) {}
  }

  @ExtendWith(Database.class)
  static class Extended extends Both {}

  static class Combined {
    @RaftTest
    @RepeatedTest(2)
    void group(Cluster cluster) {}

    @ApplicationTest
    @ParameterizedTest
    @ValueSource(ints = 7)
    void processes(int number, ApplicationCluster cluster) {}
  }

  static class ClusterInConstructor {
    ClusterInConstructor(Cluster cluster) {}

    @RaftTest
    void group() {}
  }

  static class Factory {
    @RegisterExtension final RaftExtension raft = RaftExtension.of(GROUP);

    @TestFactory
    Stream<DynamicTest> group(Cluster cluster) {
      return Stream.of(DynamicTest.dynamicTest("orders", () -> twoOrders(cluster)));
    }
  }

  static class Hanging {
    private static final AtomicInteger STARTED = new AtomicInteger();

    @RaftTest
    @SuppressWarnings("LoopConditionChecker") // it is meant to hang
    void group(Cluster cluster) {
      twoOrders(cluster);
      boolean hangs = STARTED.incrementAndGet() % 2 == 0;
      while (hangs) {
        cluster.elapse(1);
      }
    }
  }

  private static List<Throwable> failures(LauncherDiscoveryRequestBuilder request, Class<?> type) {
    RUNS.set(0);
    return RunByJUnit.run(request.selectors(selectClass(type)), "raft.seed", "1")
        .getFailures()
        .stream()
        .map(TestExecutionSummary.Failure::getException)
        .toList();
  }

  private static List<Throwable> failures(Class<?> type) {
    return failures(
        LauncherDiscoveryRequestBuilder.request()
            .configurationParameter("junit.jupiter.execution.parallel.enabled", "true"),
        type);
  }

  @ParameterizedTest
  @ValueSource(
      classes = {
        Outer.class,
        PerClass.class,
        Closing.class,
        ParameterInField.class,
        ParameterInConstructor.class,
        Parallel.class,
        OnAnotherThread.class,
        Preemptive.class,
        Composed.class,
        Registered.class
      })
  void both_kinds_of_tests_pass_in_both_orders(Class<?> sample) {
    assertThat(failures(sample)).isEmpty();
    assertThat(RUNS).hasValue(4);
  }

  @ParameterizedTest
  @CsvSource({
    "Extended, 2, JUnit calls WaysOfJUnitTest$Database only once",
    "Combined, 2, cannot be combined with",
    "ClusterInConstructor, 1, share the kit in a field",
    "Factory, 1, cannot run the dynamic tests"
  })
  void the_other_ways_are_refused_with_the_reason(String sample, int tests, String reason)
      throws ClassNotFoundException {
    assertThat(failures(Class.forName(getClass().getName() + "$" + sample)))
        .hasSize(tests)
        .allSatisfy(failure -> assertThat(failure).hasMessageContaining(reason));
  }

  /** On a busy machine, the first order may time out too. The test has to end in either case. */
  @ParameterizedTest
  @ValueSource(strings = {"same_thread", "separate_thread"})
  void a_timeout_ends_a_further_order_that_hangs(String mode) {
    Hanging.STARTED.set(0);
    LauncherDiscoveryRequestBuilder request =
        LauncherDiscoveryRequestBuilder.request()
            .configurationParameter("junit.jupiter.execution.timeout.thread.mode.default", mode)
            .configurationParameter(
                "junit.jupiter.execution.timeout.testtemplate.method.default", "500 ms");
    assertThat(failures(request, Hanging.class))
        .singleElement()
        .satisfies(failure -> assertThat(failure).hasMessageContaining("timed out after 500 m"));
  }

  @Test
  void the_command_that_repeats_a_nested_test_has_its_binary_name() {
    assertThat(failures(Failing.class).get(0).getSuppressed()[0])
        .hasMessageContaining("-Dtest='WaysOfJUnitTest$Failing$Inner#fails' -Draft.seed=1");
  }

  static class Failing {
    @Nested
    class Inner {
      @RaftTest
      void fails(Cluster cluster) {
        throw new AssertionError("expected failure");
      }
    }
  }
}
