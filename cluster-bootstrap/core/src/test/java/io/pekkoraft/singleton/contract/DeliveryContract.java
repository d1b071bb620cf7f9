package io.pekkoraft.singleton.contract;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.typed.ClusterSingletonSettings;
import org.apache.pekko.cluster.typed.SingletonActor;
import org.junit.jupiter.api.Test;

/**
 * Compares Pekko's singleton with ours: {@code init}, the proxy and a running instance. {@link
 * SingletonContractIT} runs these tests on each {@link Form} of singleton.
 */
interface DeliveryContract {
  SideBySide threeNodes();

  @Test
  default void all_nodes_reach_one_instance_which_gets_each_message_once_and_in_order() {
    SideBySide all = threeNodes();
    all.each(c -> c.host("one"));
    all.each(c -> c.singleton("one").tell(c.youngest(), Subject.numbers(200)));

    all.same("one", "start " + String.join(" ", Subject.numbers(200)));
    all.same(
        "a repeated init returns the same proxy",
        c -> c.singleton("one").init(c.oldest()).equals(c.singleton("one").init(c.oldest())),
        true);
    all.differs(
        Difference.PATH,
        c ->
            c.singleton("one")
                .instance()
                .path()
                .toStringWithoutAddress()
                .replaceAll("\\d+", "TOKEN"),
        form ->
            form.isOurs()
                ? "/user/pekko-raft-singleton-host-one/TOKEN/instance"
                : "/system/singletonManagerone/one");
  }

  @Test
  default void the_proxy_keeps_the_classic_sender() {
    SideBySide all = threeNodes();
    all.each(c -> c.host("sender"));
    all.each(c ->
        Adapter.toClassic(c.singleton("sender").init(c.youngest()))
            .tell("sender?", ((ExtendedActorSystem) c.youngest().classicSystem()).guardian()));

    all.same("sender", "start sender? user");
  }

  @Test
  default void the_instance_handles_a_message_in_the_trace_of_its_caller() {
    SideBySide all = threeNodes();
    Props props = DispatcherSelector.fromConfig("tracing");
    all.each(c -> {
      Subject subject = c.singleton("traced");
      subject.describe(behavior -> SingletonActor.of(behavior, "traced").withProps(props));
      c.host("traced");
      subject.tell(c.oldest(), "traced?");
      Adapter.toClassic(subject.init(c.oldest()))
          .tell("traced?", ((ExtendedActorSystem) c.oldest().classicSystem()).guardian());
    });

    all.same("traced", "start traced? true traced? true");
  }

  @Test
  default void
      the_proxy_buffers_the_latest_messages_until_a_node_with_the_role_hosts_the_singleton() {
    SideBySide all = threeNodes();
    all.each(c -> {
      String role = Cluster.get(c.youngest()).selfRoles().find(own -> own.startsWith("n")).get();
      for (int size : List.of(0, 2)) {
        Subject subject = c.singleton("buffer" + size);
        subject.configure(settings -> settings.withRole(role).withBufferSize(size));
        subject.tell(c.oldest(), "a", "b", "c");
        assertThat(FormCluster.isAlive(c.oldest(), subject.init(c.oldest()))).isTrue();
        subject.init(c.youngest());
        c.await(
            "the proxy works",
            () -> {
              if (size == 0 || subject.history().endsWith("c")) {
                subject.tell(c.oldest(), Subject.PING);
              }
              return subject.pings() > 0;
            });
      }
    });

    all.same("buffer0", "start");
    all.same("buffer2", "start b c");
    all.same(
        "the host has the role",
        c -> c.singleton("buffer2").host().address().equals(c.youngest().address()),
        true);
  }

  @Test
  default void supervision_applies_and_a_stopped_instance_is_not_restarted() {
    SideBySide all = threeNodes();
    all.each(c -> {
      c.singleton("supervised")
          .describe(behavior ->
              SingletonActor.of(
                  Behaviors.supervise(behavior)
                      .onFailure(
                          SupervisorStrategy.restartWithBackoff(
                              Duration.ofSeconds(1), Duration.ofSeconds(1), 0)),
                  "supervised"));
      c.host("supervised", "failed", "stopped");
      c.singleton("stopped").tell(c.oldest(), "stop", "next");
      c.singleton("failed").tell(c.oldest(), "fail", "next");
      c.singleton("supervised").tell(c.oldest(), "fail", "next");
    });

    all.same("supervised", "start fail start next");
    all.same("failed", "start fail end");
    all.same("stopped", "start stop end");
  }

  @Test
  default void the_dispatcher_and_the_mailbox_of_the_props_apply() {
    SideBySide all = threeNodes();
    Props props = DispatcherSelector.blocking().withMailboxFromConfig("two-places");
    all.each(c -> {
      c.singleton("props")
          .describe(behavior -> SingletonActor.of(behavior, "props").withProps(props));
      c.singleton("props").tell(c.oldest(), "hold");
    });
    all.same("props", "start hold");
    all.each(c -> {
      List.of("a", "blocking?", "overflow").forEach(c.singleton("props").instance()::tell);
      c.singleton("props").release();
    });
    all.same("props", "start hold a blocking? true");
    all.each(c -> c.singleton("props").tell(c.oldest(), "b"));

    all.same("props", "start hold a blocking? true b");
    // The other proxies start last, because Pekko's identify messages would fill the mailbox.
    all.each(c -> c.running().forEach(c.singleton("props")::init));
  }

  @Test
  default void a_second_init_with_another_role_returns_the_first_proxy_and_can_add_a_host() {
    SideBySide all = threeNodes();
    all.each(c -> {
      Subject twice = c.singleton("twice");
      twice.configure(settings -> settings.withRole("nobody"));
      ActorRef<String> first = twice.init(c.oldest());
      twice.configure(settings -> settings);
      try {
        assertThat(twice.init(c.oldest())).isEqualTo(first);
        c.await("the instance starts", () -> twice.instances() > 0);
        c.running().forEach(twice::init);
      } catch (IllegalArgumentException refused) {
        twice.record("refused");
      }
    });

    all.differs(
        Difference.SECOND_ROLE,
        c -> c.singleton("twice").history(),
        form -> form == Form.RAFT_SINGLETON ? "refused" : "start");
  }

  @Test
  default void only_raft_singleton_refuses_a_long_name() {
    SideBySide all = threeNodes();
    String longest = "%20".repeat(66) + "nn";

    all.same("200 characters", c -> distinctProxies(c, longest), 1L);
    all.differs(
        Difference.LONG_NAME,
        c -> distinctProxies(c, longest + "a", longest + "b", longest + "a"),
        form -> form == Form.RAFT_SINGLETON ? 0L : 2L);
  }

  /**
   * Initializes a singleton for each name, and returns the number of distinct proxies, or 0 if a
   * name is refused.
   */
  private static long distinctProxies(FormCluster cluster, String... names) {
    ClusterSingletonSettings settings =
        ClusterSingletonSettings.create(cluster.oldest()).withRole("nobody");
    try {
      return Stream.of(names)
          .map(name -> SingletonActor.of(Behaviors.<String>empty(), name).withSettings(settings))
          .map(actor -> cluster.form().init(cluster.oldest(), actor))
          .distinct()
          .count();
    } catch (IllegalArgumentException refused) {
      return 0;
    }
  }
}
