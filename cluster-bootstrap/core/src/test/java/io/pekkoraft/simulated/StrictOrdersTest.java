package io.pekkoraft.simulated;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.message.PeerMessage.ForwardProposal;
import io.pekkoraft.simulated.CarelessApplication.Diary;
import io.pekkoraft.simulated.CarelessApplication.Note;
import io.pekkoraft.simulated.CarelessApplication.Question;
import io.pekkoraft.simulated.CarelessApplication.Write;
import io.pekkoraft.testkit.Cluster;
import io.pekkoraft.testkit.RaftTestKit;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import io.pekkoraft.testkit.search.Choices;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The kit claims all orders only if it has tried them, and otherwise names what it left out. */
@Tag("slow")
@Tag("pekko-internals")
class StrictOrdersTest {
  private static final RaftTestKit DIARY = RaftTestKit.replicating(new Diary());

  private final Set<List<String>> seen = new HashSet<>();

  /** Searches as the JUnit extension does, and returns what the kit prints. */
  private static String search(RaftTestKit kit, Consumer<Cluster> test) {
    Choices.Plan plan = Choices.Plan.first(1);
    do {
      Cluster cluster = kit.start();
      cluster.choices().follow(plan);
      test.accept(cluster);
      cluster.finish();
      cluster.choices().checkComplete();
    } while (plan.orders().next());
    return plan.orders().summary();
  }

  private String search(
      UnaryOperator<ApplicationTestKit> options,
      BiConsumer<CarelessApplication, ApplicationCluster> send) {
    return search(
        options,
        (application, cluster) -> {
          application.awaitHost(cluster);
          cluster.hold(Note.class);
          send.accept(application, cluster);
        },
        (application, cluster) -> {});
  }

  private String search(
      UnaryOperator<ApplicationTestKit> options,
      BiConsumer<CarelessApplication, ApplicationCluster> before,
      BiConsumer<CarelessApplication, ApplicationCluster> after) {
    Choices.Plan plan = Choices.Plan.first(1);
    do {
      CarelessApplication application = new CarelessApplication();
      try (ApplicationCluster cluster = options.apply(application.withSingleton()).start()) {
        cluster.choices().follow(plan);
        before.accept(application, cluster);
        cluster.inEveryOrder().run();
        after.accept(application, cluster);
        seen.add(application.received);
        cluster.finish();
        cluster.choices().checkComplete();
      }
    } while (plan.orders().next());
    return plan.orders().summary();
  }

  private static void oneNoteEach(CarelessApplication application, ApplicationCluster cluster) {
    cluster.names().forEach(name -> application.tell(cluster, name, new Note(name)));
  }

  @Test
  void the_message_from_the_host_of_a_singleton_takes_part() {
    assertThat(search(kit -> kit, StrictOrdersTest::oneNoteEach))
        .isEqualTo("passed in all 6 orders");
    assertThat(seen).hasSize(6);
  }

  @Test
  void messages_that_wait_in_proxies_take_part_and_the_later_ones_of_the_test_do_not_count() {
    String summary =
        search(
            kit -> kit,
            (application, cluster) -> {
              cluster.hold(Note.class);
              oneNoteEach(application, cluster);
            },
            (application, cluster) ->
                cluster.on(
                    "a",
                    system -> {
                      application.proxy(system).tell(new Note("last"));
                      return true;
                    }));
    assertThat(summary).isEqualTo("passed in all 6 orders");
    assertThat(seen).hasSize(6);
  }

  @Test
  void the_summary_names_a_message_that_the_application_sends_too_late_for_the_search() {
    String summary =
        search(
            kit -> kit,
            (application, cluster) -> {
              application.tell(cluster, "a", new Note("early"));
              Runnable slow = () -> application.proxy(cluster.system("b")).tell(new Note("late"));
              cluster.on(
                  "b",
                  system ->
                      system
                          .scheduler()
                          .scheduleOnce(Duration.ofMillis(300), slow, system.executionContext()));
            });
    assertThat(summary)
        .startsWith("passed in 1 order; there may be more")
        .endsWith("could not reorder Note that came after its last step.");
  }

  @Test
  void holds_add_up_in_the_search_and_in_its_summary() {
    String summary =
        search(
            kit -> kit,
            (application, cluster) -> {
              cluster.hold(Write.class);
              application.tell(cluster, "a", new Note("first kind"));
              application.tell(cluster, "b", new Write("second kind"));
              cluster.on(
                  "c",
                  system -> {
                    var local = system.systemActorOf(application.reader(), "mine", Props.empty());
                    local.tell(new Note("local"));
                    local.tell(new Write("local"));
                    return local;
                  });
            });
    assertThat(summary)
        .startsWith("passed in 2 orders; there may be more")
        .endsWith("Note to /system/mine in c, Write to /system/mine in c.");
  }

  @Test
  void a_lenient_kit_tries_the_same_orders() {
    assertThat(search(ApplicationTestKit::lenient, StrictOrdersTest::oneNoteEach))
        .isEqualTo("passed in all 6 orders");
  }

  @Test
  void the_summary_names_local_messages_and_the_replies_to_local_asks() {
    String summary =
        search(
            kit -> kit,
            (application, cluster) -> {
              application.tell(cluster, "a", new Note("held"));
              cluster.on(
                  "b",
                  system -> {
                    var local = system.systemActorOf(application.reader(), "mine", Props.empty());
                    local.tell(new Note("local"));
                    return AskPattern.<Object, Note>ask(
                        local, Question::new, Duration.ofSeconds(1), system.scheduler());
                  });
            });
    assertThat(summary)
        .startsWith("passed in 1 order; there may be more")
        .endsWith("Note to /system/mine in b, Note to an ask in b.");
  }

  @Test
  void the_seed_chooses_the_first_host() {
    List<String> hosts = new ArrayList<>();
    for (int seed = 1; seed <= 3; seed++) {
      CarelessApplication application = new CarelessApplication();
      try (ApplicationCluster cluster = application.withSingleton().seed(seed).start()) {
        hosts.add(application.awaitHost(cluster));
      }
    }
    assertThat(hosts).containsExactlyInAnyOrder("a", "b", "c");
  }

  private static void send(Cluster cluster, List<String> through, int commands) {
    cluster.hold(ForwardProposal.class);
    for (int i = 0; i < commands; i++) {
      cluster.ref(through.get(i % through.size()), new Diary()).ask(new Write("line " + i));
    }
  }

  @ParameterizedTest
  @CsvSource({"6, 5, 120", "3, 5, 120", "2, 3, 6"})
  void racing_commands_take_effect_in_every_order(int members, int commands, int orders) {
    String summary =
        search(
            DIARY.members(members),
            cluster -> {
              String leader = cluster.awaitLeader();
              send(cluster, cluster.others(leader), commands);
              List<String> steps = cluster.inEveryOrder().run();
              List<String> lines = cluster.await(cluster.ref(leader, new Diary()).state()).all();
              assertThat(steps)
                  .zipSatisfy(
                      lines,
                      (step, line) -> assertThat(step).endsWith("(" + new Write(line) + ")"));
              seen.add(lines);
            });
    assertThat(summary).isEqualTo("passed in all " + orders + " orders");
    assertThat(seen).hasSize(orders);
  }

  @Test
  void the_summary_names_a_command_through_the_leader() {
    String summary =
        search(
            DIARY,
            cluster -> {
              String leader = cluster.awaitLeader();
              send(cluster, List.of(leader, cluster.others(leader).get(0)), 2);
              cluster.inEveryOrder().run();
            });
    assertThat(summary).contains("there may be more", "reorder Write[text=line 0] through");
  }

  @Test
  void a_script_finds_its_message_whatever_command_it_names() {
    Cluster cluster = DIARY.start();
    String leader = cluster.awaitLeader();
    send(cluster, cluster.others(leader).subList(0, 1), 2);
    cluster.inEveryOrder().run("deliver ForwardProposal follower1->leader #2 (Write[id=a #7])");
    assertThat(cluster.await(cluster.ref(leader, new Diary()).state()).all())
        .containsExactly("line 1", "line 0");
  }
}
