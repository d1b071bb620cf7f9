package io.pekkoraft.simulated;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.Codec;
import io.pekkoraft.api.MembershipOutcome;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.api.TypedOutcome;
import io.pekkoraft.cluster.DistantGroup;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.cluster.RaftMember;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.Member;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.singleton.RaftSingleton;
import io.pekkoraft.singleton.RaftSingletonActor;
import io.pekkoraft.structures.RaftMap;
import io.pekkoraft.structures.RaftStructures;
import io.pekkoraft.structures.Structures;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.coordination.lease.javadsl.LeaseProvider;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Tests clients whose list of members becomes outdated. The processes d and e run no member, and
 * their configuration lists only member a, which is the founder. The members b and c join later.
 */
@ExtendWith(QuietLog.class)
@Tag("slow")
class OutdatedMemberListTest {
  private static final Duration LIMIT = Duration.ofSeconds(20);
  private static final String COORDINATION = "coordination";
  private static final String SHARED = "shared";
  private static final String JOINS = "pekko-raft.node.join = true";
  private static final String CLIENT =
      listed("a") + "pekko-raft.node { id = \"\", data-dir = \"\" }";

  private final ApplicationCluster cluster =
      ApplicationTestKit.of(OutdatedMemberListTest::main)
          .config("include classpath(\"pekko-raft-application.conf\")\npekko.loglevel = OFF")
          .processes(5)
          .config("a", listed("a"))
          .config("b", listed("a", "b") + JOINS)
          .config("c", listed("b", "c") + JOINS)
          .config("d", CLIENT)
          .config("e", CLIENT)
          .start();

  private static void main(ActorSystem<?> system) {
    if (!system.settings().config().getString("pekko-raft.node.id").isEmpty()) {
      PekkoRaft.get(system).session();
      PekkoRaft.get(system).start(SHARED, new Structures());
    }
  }

  private static String listed(String... names) {
    return Stream.of(names)
        .map("{ id = %1$s, host = %1$s, port = 2551 }"::formatted)
        .collect(Collectors.joining(", ", "pekko-raft.node.members = [", "]\n"));
  }

  @BeforeEach
  void onlyTheFounderRuns() {
    cluster.crash("b");
    cluster.crash("c");
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  private <T> T answer(String process, Function<ActorSystem<?>, CompletionStage<T>> request) {
    return cluster.await(
        "an answer at " + process, LIMIT.plusSeconds(1), cluster.on(process, request));
  }

  private RaftMember member(String process, String group) {
    return PekkoRaft.get(cluster.system(process)).group(group).orElseThrow();
  }

  /** Makes the newcomer the group's only member, and then kills the old member's process. */
  private void replace(String group, String old, String newcomer) {
    cluster.start(newcomer);
    RaftMember member = member(old, group);
    MembershipOutcome outcome = null;
    for (int i = 0; i < 100 && !(outcome instanceof MembershipOutcome.Changed); i++) {
      cluster.elapse(Duration.ofMillis(100));
      Configuration present = answer(old, system -> member.status()).configuration();
      Member joined = present.member(NodeId.of(newcomer));
      if (joined != null && !present.isJoint()) {
        Configuration wanted = new Configuration(List.of(joined));
        outcome = answer(old, system -> member.changeMembers(present, wanted, LIMIT));
      }
    }
    assertThat(outcome).isInstanceOf(MembershipOutcome.Changed.class);
    cluster.elapse(Duration.ofSeconds(3));
    cluster.crash(old);
  }

  @Test
  void singleton_proxy_and_lease_work_after_all_listed_members_were_replaced() {
    List<String> received = new ArrayList<>();
    RaftSingletonActor<String> singleton =
        RaftSingletonActor.of(
            token ->
                Behaviors.receiveMessage(message -> {
                  received.add(message);
                  return Behaviors.same();
                }),
            "reports");
    cluster.on("d", system -> RaftSingleton.get(system).init(singleton));
    cluster.elapse(Duration.ofSeconds(3));
    ActorRef<String> proxy = cluster.on("e", system -> RaftSingleton.get(system).init(singleton));
    proxy.tell("first");
    cluster.await("the first message", LIMIT, () -> received.contains("first"));

    replace(COORDINATION, "a", "b");
    replace(COORDINATION, "b", "c");

    proxy.tell("second");
    cluster.await("the second message", LIMIT, () -> received.contains("second"));
    boolean acquired =
        answer(
            "e",
            system -> LeaseProvider.get(system).getLease("l", "pekko-raft.lease", "e").acquire());
    assertThat(acquired).isTrue();
  }

  @Test
  void a_remote_client_follows_a_group_that_was_formed_again_with_lower_terms() {
    for (int i = 0; i < 8; i++) {
      cluster.await("a leads", LIMIT, () -> member("a", SHARED).leadership() != null);
      cluster.crash("a");
      cluster.start("a");
    }
    RaftMap<String> map =
        cluster.on(
            "d",
            system ->
                RaftStructures.of(
                        system,
                        DistantGroup.at(system, SHARED, "pekko://application@a:2551"),
                        LIMIT)
                    .map("m", Codec.text()));
    assertIsRead(map, ReadConsistency.linearizable());

    cluster.crash("a");
    cluster.machine("a").disk().wipe();
    cluster.start("a");
    replace(SHARED, "a", "b");

    assertIsRead(map, ReadConsistency.linearizable());
    assertIsRead(map, ReadConsistency.local());
  }

  private void assertIsRead(RaftMap<String> map, ReadConsistency consistency) {
    TypedOutcome<?> read = answer("d", system -> map.get("k", consistency, LIMIT));
    assertThat(read).isInstanceOf(TypedOutcome.Answered.class);
  }
}
