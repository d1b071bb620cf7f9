package io.pekkoraft.singleton;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.MembershipOutcome;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.cluster.RaftMember;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import io.pekkoraft.testkit.fullstack.Instances;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.Test;

/** Tests a singleton while the members of the coordination group are replaced one by one. */
class OtherMembersTest {
  private static final String NAME = "invoices";
  private static final String STOP = "stop, please";
  private static final Duration SOON = Duration.ofSeconds(20);
  private final Instances instances = Instances.of(NAME);

  private void main(ActorSystem<?> system) {
    RaftSingleton.get(system)
        .init(RaftSingletonActor.of(this::instance, NAME).withStopMessage(STOP));
  }

  private Behavior<String> instance(FencingToken token) {
    return instances.observed(
        token.value(),
        Behaviors.receiveMessage(
            message -> message.equals(STOP) ? Behaviors.stopped() : Behaviors.same()));
  }

  private static String listed(String... names) {
    return Stream.of(names)
        .map("{ id = %1$s, host = %1$s, port = 2551 }"::formatted)
        .collect(Collectors.joining(", ", "pekko-raft.node.members = [", "]\n"));
  }

  private static <T> T ask(
      ApplicationCluster cluster, String name, Function<RaftMember, CompletionStage<T>> question) {
    CompletionStage<T> answer =
        cluster.on(
            name,
            system -> question.apply(PekkoRaft.get(system).group("coordination").orElseThrow()));
    return cluster.await("an answer of " + name, SOON, answer);
  }

  private static List<String> voters(ApplicationCluster cluster, String name) {
    Configuration members = ask(cluster, name, RaftMember::status).configuration();
    return members.voters().stream().map(voter -> voter.id().value()).toList();
  }

  /**
   * Removes a member. The request is retried, because the previous change may still appear to be in
   * progress.
   */
  private static void remove(ApplicationCluster cluster, String by, String who) {
    MembershipOutcome outcome = null;
    for (int i = 0; i < 20 && !(outcome instanceof MembershipOutcome.Changed); i++) {
      cluster.elapse(Duration.ofMillis(100));
      Configuration present = ask(cluster, by, RaftMember::status).configuration().settled();
      Configuration wanted = present.without(NodeId.of(who));
      outcome = ask(cluster, by, member -> member.changeMembers(present, wanted, SOON));
    }
    assertThat(outcome).isInstanceOf(MembershipOutcome.Changed.class);
  }

  @Test
  void the_singleton_stays_available_while_all_members_are_replaced() {
    ApplicationTestKit kit =
        ApplicationTestKit.of(this::main)
            .config("include classpath(\"pekko-raft-application.conf\")")
            .processes(6);
    for (String founder : List.of("a", "b", "c")) {
      kit = kit.config(founder, listed("a", "b", "c"));
    }
    String joining = "pekko-raft.node.join = true\n";
    kit =
        kit.config("d", listed("a", "d") + joining)
            .config("e", listed("b", "e") + joining)
            .config("f", listed("c", "f") + joining);
    try (ApplicationCluster cluster = kit.start()) {
      cluster.await("an instance", SOON, () -> instances.alive() == 1);
      cluster.await("six members", SOON, () -> voters(cluster, "a").size() == 6);
      for (String old : List.of("a", "b", "c")) {
        remove(cluster, "f", old);
        long before = instances.newestToken();
        boolean hosts = instances.processes().contains(old);
        cluster.crash(old);
        cluster.await(
            "an instance without " + old,
            SOON,
            () -> instances.alive() == 1 && (!hosts || instances.newestToken() > before));
      }
      assertThat(voters(cluster, "f")).containsExactly("d", "e", "f");
    }
  }
}
