package io.pekkoraft.cluster.directory;

import static io.pekkoraft.cluster.OperatedGroup.JOIN;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.cluster.OperatedGroup;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.cluster.RaftMember;
import io.pekkoraft.cluster.recovery.Survivor;
import io.pekkoraft.log.GroupIdentity;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.structures.Structures;
import io.pekkoraft.testkit.fullstack.Disk;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests data loss in a group that has grown from one founder. The founder's settings still list no
 * other member.
 */
@Tag("slow")
class GrownGroupTest {
  private final OperatedGroup group = new OperatedGroup(4, "");

  @AfterEach
  void close() {
    group.close();
  }

  private GroupIdentity grow() {
    group.form("a");
    group.start("b", JOIN + group.listing("a", "b"));
    group.start("c", JOIN + group.listing("a", "c"));
    group.awaitVoter("b");
    group.awaitVoter("c");
    group.write("a");
    return group.status("a").group();
  }

  private void awaitReturnOfFounder(GroupIdentity established) {
    group.await("a is back", () -> group.status("a").group().equals(established));
    group.awaitVoter("a");
    group.write("a");
    assertThat(group.members("b")).isEqualTo("a, b, c");
    assertThat(group.failures).isEmpty();
  }

  private RaftStatus startNewGroup() {
    RaftMember member =
        group.cluster.on("a", system -> PekkoRaft.get(system).start("new", new Structures()));
    group.elapse(5);
    return ask(raft -> member.status());
  }

  private <T> T ask(Function<PekkoRaft, CompletionStage<T>> request) {
    CompletionStage<T> answer =
        group.cluster.on("a", system -> request.apply(PekkoRaft.get(system)));
    return group.cluster.await("an answer", Duration.ofSeconds(30), answer);
  }

  @Test
  void the_founder_can_form_a_new_group_after_its_write_ahead_log_was_damaged() {
    GroupIdentity established = grow();
    group.restartWithoutLog("a");
    awaitReturnOfFounder(established);

    RaftStatus formed = startNewGroup();
    assertThat(formed.role()).isEqualTo(RaftStatus.Role.LEADER);

    group.restart("a");
    RaftStatus restarted = startNewGroup();
    assertThat(restarted.role()).isEqualTo(RaftStatus.Role.LEADER);
    assertThat(restarted.group()).isEqualTo(formed.group());
  }

  @Test
  void a_new_group_is_formed_although_the_logs_of_most_founders_were_damaged_before(
      @TempDir Path copy) throws IOException {
    group.form("a", "b", "c");
    for (String name : List.of("b", "c")) {
      group.restartWithoutLog(name);
      group.elapse(10);
      group.awaitVoter(name);
    }

    for (String name : List.of("b", "c")) {
      group.cluster.on(name, system -> PekkoRaft.get(system).start("new", new Structures()));
    }

    assertThat(startNewGroup().leader()).isNotNull();

    group.cluster.crash("b");
    Disk disk = group.cluster.machine("b").disk();
    disk.settle();
    disk.copy().writeTo(copy);
    PrintStream remarks = new PrintStream(OutputStream.nullOutputStream(), true, UTF_8);
    try (Survivor survivor = Survivor.open(copy.resolve("data"), remarks)) {
      assertThat(survivor.parts())
          .extracting(part -> part.group().group(), Survivor.Part::whole)
          .containsExactlyInAnyOrder(
              tuple("new", true), tuple(group.status("a").group().group(), true));
    }
  }

  @Test
  void a_one_member_group_must_be_deleted_before_it_forms_again_after_losing_its_log() {
    GroupIdentity established = grow();
    startNewGroup();
    group.restartWithoutLog("a");
    awaitReturnOfFounder(established);

    assertThat(startNewGroup().toString()).contains("FAILED", "NEEDS_READMISSION");

    ask(raft -> raft.group("new").orElseThrow().stop(Duration.ofSeconds(20)));
    ask(raft -> raft.delete("new", Duration.ofSeconds(20)));
    assertThat(startNewGroup().role()).isEqualTo(RaftStatus.Role.LEADER);
  }

  @Test
  void a_lone_founder_confirms_a_write_soon_after_its_first_start() {
    Duration start = group.cluster.now();
    group.form("a");
    assertThat(group.cluster.now().minus(start)).isLessThan(Duration.ofMillis(2_500));
  }

  @Test
  void the_founder_on_an_empty_disk_confirms_no_write_until_it_has_rejoined() {
    GroupIdentity established = grow();
    group.restartOnEmptyDisk("a");
    group.await("a confirms a write", () -> group.confirmsWrite("a"));
    assertThat(group.status("a").group()).isEqualTo(established);
    awaitReturnOfFounder(established);
  }

  @Test
  void a_second_group_formed_during_a_network_partition_ends_when_the_network_heals() {
    GroupIdentity established = grow();
    group.cluster.isolate("a");
    group.restartOnEmptyDisk("a");
    group.elapse(15);
    group.restart("a");
    group.elapse(5);
    group.write("b");
    group.cluster.heal();
    awaitReturnOfFounder(established);
  }

  @Test
  void a_founder_that_lost_its_log_waits_for_the_others_and_then_rejoins() {
    GroupIdentity established = grow();
    group.cluster.isolate("a");
    group.restartWithoutLog("a");
    group.elapse(10);
    group.restart("a");
    group.elapse(10);
    assertThat(group.confirmsWrite("a")).isFalse();
    group.cluster.heal();
    awaitReturnOfFounder(established);
  }

  @Test
  void the_founder_rejoins_even_if_it_restarts_after_finding_its_group_and_before_being_admitted() {
    GroupIdentity established = grow();
    group.cluster.cutOneWay("a", "b");
    group.cluster.cutOneWay("a", "c");
    group.restartOnEmptyDisk("a");
    group.await("a has found its group", () -> group.status("a").group().equals(established));
    group.restart("a");
    group.cluster.heal();
    awaitReturnOfFounder(established);
  }

  @Test
  void the_founder_rejoins_after_losing_its_identity_file() {
    GroupIdentity established = grow();
    group.cluster.crash("a");
    group.cluster.machine("a").disk().lose("/data", DataDirectory.IDENTITY);
    group.cluster.start("a");
    awaitReturnOfFounder(established);
  }

  @Test
  void a_founder_that_is_alone_again_waits_for_the_operator_when_its_log_is_lost() {
    grow();
    group.change("a", all -> all.without(NodeId.of("b")).without(NodeId.of("c")));
    group.write("a");
    group.restartWithoutLog("a");
    group.await("a gives up", () -> group.status("a").role() == RaftStatus.Role.FAILED);
    assertThat(group.failures).singleElement().asString().contains("NEEDS_READMISSION");
  }

  @Test
  void the_established_group_is_not_stopped_by_a_second_one_that_has_grown() {
    GroupIdentity established = grow();
    group.cluster.crash("a");
    Disk disk = group.cluster.machine("a").disk();
    Disk.Copy real = disk.copy();
    group.cluster.partition("a", "d");
    group.restartOnEmptyDisk("a");
    group.start("d", JOIN + group.listing("a", "d"));
    group.awaitVoter("d");

    group.cluster.crash("a");
    disk.putBack(real);
    group.cluster.heal();
    group.cluster.start("a");
    group.elapse(5);

    awaitReturnOfFounder(established);
    assertThat(group.status("a").reason()).contains("'d' is a member of another group");
    group.cluster.crash("d");
    group.await("the warning ends", () -> group.status("a").reason().isEmpty());
  }

  @Test
  void the_founder_keeps_its_data_when_one_member_of_an_abandoned_group_returns() {
    grow();
    group.cluster.crash("b");
    group.cluster.crash("c");
    group.restartOnEmptyDisk("a");
    group.write("a");
    GroupIdentity inUse = group.status("a").group();

    group.cluster.start("c");
    group.elapse(5);
    assertThat(group.confirmsWrite("a")).isFalse();
    String reason = group.status("a").reason();

    group.cluster.crash("c");
    group.restart("a");
    group.write("a");
    assertThat(group.status("a").group()).isEqualTo(inUse);
    assertThat(reason).contains("'c'", "start this process again");
  }

  @Test
  void a_second_group_with_data_is_abandoned_once_a_majority_of_the_first_is_reachable() {
    GroupIdentity established = grow();
    group.cluster.crash("b");
    group.cluster.crash("c");
    group.restartOnEmptyDisk("a");
    group.write("a");
    group.cluster.start("c");
    group.elapse(5);
    group.cluster.start("b");
    awaitReturnOfFounder(established);
  }

  @Test
  void a_member_that_ran_without_its_volume_for_one_start_rejoins_when_the_volume_is_back() {
    GroupIdentity established = grow();
    for (String member : new String[] {"c", "a"}) {
      group.cluster.crash(member);
      Disk disk = group.cluster.machine(member).disk();
      Disk.Copy real = disk.copy();
      group.restartOnEmptyDisk(member);
      group.await(
          "the member has found its group again",
          () -> group.status(member).group().equals(established));
      group.awaitVoter(member);

      group.cluster.crash(member);
      disk.putBack(real);
      group.cluster.start(member);
      group.awaitVoter(member);
      group.write(member);
    }
    assertThat(group.failures).isEmpty();
  }
}
