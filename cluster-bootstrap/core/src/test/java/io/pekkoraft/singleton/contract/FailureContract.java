package io.pekkoraft.singleton.contract;

import io.pekkoraft.downing.NodeAgent;
import io.pekkoraft.downing.actor.DowningStatus;
import io.pekkoraft.testing.Waiting;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;

/**
 * Compares Pekko's singleton with ours during crashes, network partitions and the loss of a
 * majority. {@link SingletonContractIT} runs these tests on each {@link Form} of singleton.
 */
interface FailureContract {
  SideBySide threeNodes();

  @Test
  default void a_successor_takes_over_after_a_crash_and_the_restarted_node_reaches_it() {
    SideBySide all = threeNodes();
    all.each(c -> {
      c.host("crash");
      c.crash(c.oldest());
      c.complete();
      c.await("a successor starts", () -> c.singleton("crash").instances() == 2);
      c.await(
          "the restarted node reaches it",
          () -> {
            c.singleton("crash").tell(c.youngest(), Subject.PING);
            return c.singleton("crash").pings() > 3;
          });
    });

    all.same("instances", c -> c.singleton("crash").instances(), 2);
  }

  @Test
  default void only_the_raft_singleton_moves_when_its_host_is_cut_off_for_a_few_seconds() {
    SideBySide all = threeNodes();
    all.each(c -> c.host("cut"));
    all.each(c -> c.link(c.oldest(), false));
    try {
      all.differs(
          Difference.SILENT_HOST,
          c -> c.singleton("cut").instances(),
          form -> form.isOurs() ? 2 : 1);
    } finally {
      all.each(c -> c.link(c.oldest(), true));
    }
    all.each(FormCluster::complete);

    all.differs(
        Difference.SILENT_HOST,
        c -> c.singleton("cut").history(),
        form -> form.isOurs() ? "start start end" : "start");
  }

  @Test
  default void
      an_instance_paused_for_lack_of_a_leader_loses_no_message_and_can_still_cancel_and_unwatch() {
    SideBySide all = threeNodes();
    all.each(c -> c.host("paused"));
    all.each(c -> c.singleton("paused").tell(c.oldest(), "hold-and-arm"));
    all.same("paused", "start hold-and-arm");
    all.each(c -> c.running().forEach(node -> c.link(node, false)));
    try {
      all.each(c -> {
        Subject paused = c.singleton("paused");
        paused.instance().tell("disarm");
        if (c.form() == Form.PEKKO_WITH_OUR_DOWNING) {
          c.await(
              "the node pauses",
              () -> DowningStatus.of(c.oldest()).state() != NodeAgent.State.RUNNING);
        }
        Waiting.letPass(c.form().isOurs() ? FormCluster.LEASE_IS_OVER : Duration.ZERO);
      });
      all.each(c -> {
        c.singleton("paused").release();
        c.singleton("paused")
            .tell(c.oldest(), Collections.nCopies(5000, Subject.PING).toArray(String[]::new));
      });
      all.differs(
          Difference.NO_LEADER,
          c -> c.singleton("paused").pings() - 3,
          form -> form == Form.PEKKO_WITH_RESOLVER ? 5000 : 0);
    } finally {
      all.each(c -> c.running().forEach(node -> c.link(node, true)));
    }

    all.same("handled messages", c -> c.singleton("paused").pings() - 3, 5000);
    all.same("paused", "start hold-and-arm disarm");
  }

  /** This test runs last, because it ends all nodes. */
  @Test
  @Order(Integer.MAX_VALUE)
  default void without_a_majority_the_raft_singleton_gets_no_stop_message() {
    SideBySide all = threeNodes();
    all.each(c -> {
      c.host("last");
      List<ActorSystem<Void>> others = c.running().subList(1, 3);
      others.forEach(c::beginShutdown);
      others.forEach(c::awaitEnd);
      Waiting.letPass(FormCluster.LEASE_IS_OVER);
      c.shutDown(c.oldest());
    });

    all.differs(
        Difference.LAST_NODE,
        c -> c.singleton("last").history(),
        form -> form.isOurs() ? "start end" : "start stop end");
  }
}
