package io.pekkoraft.testkit.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import io.pekkoraft.message.PeerMessage.Heartbeat;
import io.pekkoraft.message.PeerMessage.HeartbeatReply;
import io.pekkoraft.testkit.Cluster;
import io.pekkoraft.testkit.Hold;
import io.pekkoraft.testkit.Orders;
import io.pekkoraft.testkit.RunByJUnit;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.platform.launcher.listeners.TestExecutionSummary;

/**
 * Tests {@link Orders}, which repeats a test once for each order in which the held messages can be
 * delivered. An order is a list of <em>steps</em>, such as delivering or losing one message. A test
 * can also name the steps itself. The tests here run sample tests through JUnit, and inspect the
 * orders and the reports.
 */
@Tag("slow")
class OrdersTest {
  private static final List<List<String>> ORDERS = new ArrayList<>();
  private static int open;
  private String printed = "";

  /** Holds one heartbeat to each follower. */
  private static Orders heartbeats(Cluster cluster) {
    cluster.awaitLeader();
    cluster.awaitConverged();
    Hold<Heartbeat> hold = cluster.hold(Heartbeat.class);
    cluster.await("heartbeats", Duration.ofSeconds(1), () -> !hold.messages().isEmpty());
    hold.end();
    return cluster.inEveryOrder(hold);
  }

  /** This class is run only by the tests of the enclosing class. */
  static class Group {
    @TempDir Path directory;

    @BeforeEach
    void open() throws IOException {
      assertThat(open++).isZero();
      Files.createFile(directory.resolve("only once"));
    }

    @AfterEach
    void close() {
      open--;
    }

    @RaftTest(members = 4)
    void with_an_action(Cluster cluster) {
      ORDERS.add(heartbeats(cluster).with("crash", () -> cluster.crash("a")).atMost(24).run());
    }

    @RaftTest
    void lost_or_doubled(Cluster cluster) {
      ORDERS.add(heartbeats(cluster).orLost().orDoubled().run());
    }

    @RaftTest(members = 5)
    void sampled(Cluster cluster) {
      ORDERS.add(heartbeats(cluster).atMost(23).run());
    }

    @RaftTest
    void holds_nothing(Cluster cluster) {
      cluster.inEveryOrder().with("crash", () -> cluster.crash("a")).run();
    }

    @RaftTest
    void differs(Cluster cluster) {
      cluster.elapse(5_000L * ORDERS.size());
      ORDERS.add(heartbeats(cluster).run());
    }

    @RaftTest
    void ends_early(Cluster cluster) {
      if (ORDERS.isEmpty()) {
        ORDERS.add(heartbeats(cluster).run());
      }
    }

    @RaftTest
    void forgets_to_run(Cluster cluster) {
      heartbeats(cluster);
    }

    @RaftTest
    void assumes(Cluster cluster) {
      assumeFalse(heartbeats(cluster).with("nothing", () -> {}).run().get(0).startsWith("run"));
    }

    @RaftTest
    void throws_in_a_later_order(Cluster cluster) throws IOException {
      if (heartbeats(cluster).with("nothing", () -> {}).run().get(0).startsWith("run")) {
        throw new IOException("too early");
      }
    }

    @RaftTest(members = 7)
    void fails(Cluster cluster) {
      Orders orders = heartbeats(cluster);
      String last = cluster.others(cluster.awaitLeader()).get(5);
      assertThat(orders.run().get(0)).doesNotEndWith(last);
    }
  }

  /**
   * This class is run only by the tests of the enclosing class. Process a answers each number with
   * a text.
   */
  static class Application {
    private final List<String> received = new ArrayList<>();

    @RegisterExtension
    final ApplicationExtension processes =
        ApplicationExtension.of(
            ApplicationTestKit.ofGuardian(name ->
                    Behaviors.receive((context, message) -> {
                      received.add(name + message);
                      if (message instanceof Integer) {
                        tell(context.getSystem(), "b", "reply" + message);
                      }
                      return Behaviors.same();
                    }))
                .processes(2));

    private static void tell(ActorSystem<?> from, String to, Object message) {
      ActorRefResolver.get(from)
          .resolveActorRef("pekko://application@" + to + ":2551/user")
          .tell(message);
    }

    private static Orders twoRequests(ApplicationCluster cluster) {
      cluster.hold(Comparable.class);
      tell(cluster.system("b"), "a", 1);
      tell(cluster.system("b"), "a", 2);
      return cluster.inEveryOrder();
    }

    @Test
    void with_replies(ApplicationCluster cluster) {
      twoRequests(cluster).run();
      ORDERS.add(received);
    }

    @Test
    void without_overtaking(ApplicationCluster cluster) {
      twoRequests(cluster).withoutOvertaking().run();
      ORDERS.add(received);
    }
  }

  private List<Throwable> run(Class<?> type, String method, Class<?> cluster) {
    ORDERS.clear();
    PrintStream out = System.out;
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    System.setOut(new PrintStream(bytes, true, StandardCharsets.UTF_8));
    try {
      return RunByJUnit.run(type, method, "raft.seed", "1", cluster).getFailures().stream()
          .map(TestExecutionSummary.Failure::getException)
          .toList();
    } finally {
      System.setOut(out);
      printed = bytes.toString(StandardCharsets.UTF_8);
    }
  }

  @ParameterizedTest
  @CsvSource({
    "with_an_action, 24, all",
    "lost_or_doubled, 19, all",
    "sampled, 23, a random sample of"
  })
  void each_order_runs_once_and_the_kit_says_whether_it_ran_all_orders_or_a_sample(
      String test, int orders, String claim) {
    assertThat(run(Group.class, test, Cluster.class)).isEmpty();
    assertThat(ORDERS).hasSize(orders).doesNotHaveDuplicates();
    assertThat(printed).contains("passed in " + claim + " " + orders + " orders");
  }

  @Test
  void the_replies_of_an_application_are_also_delivered_in_every_order() {
    assertThat(run(Application.class, "with_replies", ApplicationCluster.class)).isEmpty();
    assertThat(ORDERS)
        .hasSize(6)
        .doesNotHaveDuplicates()
        .contains(List.of("a2", "breply2", "a1", "breply1"));
  }

  @ParameterizedTest
  @CsvSource({
    "holds_nothing, holds no message",
    "differs, does not repeat itself",
    "ends_early, does not repeat itself",
    "forgets_to_run, but not run()"
  })
  void a_test_whose_orders_cannot_be_enumerated_fails_with_the_reason(String test, String reason) {
    assertThat(run(Group.class, test, Cluster.class).get(0)).hasMessageContaining(reason);
    assertThat(printed).doesNotContain("passed");
  }

  @Test
  void if_overtaking_is_ruled_out_only_messages_on_different_routes_change_places() {
    assertThat(run(Application.class, "without_overtaking", ApplicationCluster.class)).isEmpty();
    assertThat(ORDERS)
        .containsExactlyInAnyOrder(
            List.of("a1", "a2", "breply1", "breply2"), List.of("a1", "breply1", "a2", "breply2"));
  }

  /**
   * When an order fails, the kit shrinks it by naming only some of its steps. If a named step did
   * not wait, its message could then overtake an earlier one, although the test has ruled that out.
   */
  @Test
  void if_overtaking_is_ruled_out_a_named_step_waits_for_the_earlier_messages() {
    Cluster cluster = Cluster.of(2);
    cluster.awaitLeader();
    cluster.hold(Heartbeat.class);
    cluster.elapse(250);
    List<String> steps =
        cluster.inEveryOrder().withoutOvertaking().run("deliver Heartbeat leader->follower1 #2");
    assertThat(steps.get(1)).isEqualTo(steps.get(0) + " #2");
  }

  @Test
  void a_failed_order_shrinks_to_steps_that_also_fail_with_other_seeds() {
    assertThat(run(Group.class, "fails", Cluster.class).get(0).getSuppressed()[0].getMessage())
        .containsSubsequence(
            "not to end with",
            "becomes leader",
            "hold Heartbeat",
            "release Heartbeat",
            "from 6 to 1",
            "deliver Heartbeat leader->follower6",
            "10 of 10 other seeds",
            "-Draft.seed=1",
            "picture: ");
  }

  @Test
  void an_order_that_an_assumption_excludes_does_not_count_as_passed() {
    assertThat(run(Group.class, "assumes", Cluster.class)).isEmpty();
    assertThat(printed).contains("all 6 orders, except for 2 that an assumption has excluded");
  }

  @Test
  void a_checked_exception_in_a_later_order_is_reported_after_the_cleanup() {
    assertThat(run(Group.class, "throws_in_a_later_order", Cluster.class).get(0))
        .hasStackTraceContaining("too early")
        .hasStackTraceContaining("from 3 to 1");
    assertThat(open).isZero();
  }

  @Test
  void the_description_of_a_run_shows_which_message_has_overtaken_another() {
    Cluster cluster = Cluster.of(2);
    cluster.awaitLeader();
    cluster.hold(Heartbeat.class);
    cluster.elapse(250);
    cluster.inEveryOrder().run("deliver Heartbeat leader->follower1 #2");
    assertThat(cluster.choices().story().text())
        .containsPattern("release Heartbeat .*#2\n(?s:.*)release Heartbeat [^#\n]*\n");
  }

  /**
   * A failed order is often replayed after the bug is fixed. The fixed program may send a step's
   * message later than before, so the step has to wait for it.
   */
  @Test
  void a_named_step_waits_until_its_message_is_sent() {
    Cluster cluster = Cluster.of(2);
    cluster.awaitLeader();
    cluster.awaitConverged();
    cluster.elapse(50);
    Hold<Heartbeat> hold = cluster.hold(Heartbeat.class);
    cluster.await("a heartbeat", Duration.ofSeconds(1), () -> !hold.messages().isEmpty());
    cluster.hold(HeartbeatReply.class);
    assertThat(cluster.inEveryOrder().run("lose HeartbeatReply follower1->leader"))
        .map(step -> step.substring(0, step.lastIndexOf(' ')))
        .containsExactly("deliver Heartbeat", "lose HeartbeatReply");
  }

  @Test
  void a_cluster_created_without_the_junit_extension_can_run_only_an_explicit_order() {
    assertThat(heartbeats(Cluster.of(3)).run("lose Heartbeat leader->follower2"))
        .map(step -> step.split(" ", -1)[0])
        .containsExactly("lose", "deliver");
    assertThatThrownBy(() -> heartbeats(Cluster.of(3)).run("deliver Heartbeat leader->z"))
        .hasMessageContaining("was never possible; the steps were [deliver Heartbeat");
    assertThatThrownBy(() -> heartbeats(Cluster.of(3)).run()).hasMessageContaining("@RaftTest");
  }
}
