package io.pekkoraft.simulated;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.RaftHealth;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.cluster.RaftGroupSetup;
import io.pekkoraft.cluster.RaftMember;
import io.pekkoraft.cluster.directory.InitMark;
import io.pekkoraft.replicated.Replicated;
import io.pekkoraft.replicated.ReplicatedValue;
import io.pekkoraft.replicated.ReplicatedValueRef;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import io.pekkoraft.testkit.fullstack.Disk;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** The members a, b and c run on a network, with neither {@code join} nor {@code auto-init}. */
@ExtendWith(QuietLog.class)
@Tag("slow")
class EmptyDisksTest {
  private static final Duration LIMIT = Duration.ofSeconds(20);
  private static final List<String> FOUNDERS = List.of("a", "b", "c");
  private static final String JOIN = "pekko-raft.node.join = true\n";

  /** The groups that the application starts, with their founders. No founder stands for all. */
  private final Map<String, List<String>> groups = new LinkedHashMap<>(Map.of("main", List.of()));

  private final Map<String, ReplicatedValueRef<Long, Long>> mains = new LinkedHashMap<>();

  private ApplicationTestKit kit() {
    return ApplicationTestKit.of(system -> groups.keySet().forEach(group -> start(system, group)))
        .config("include classpath(\"pekko-raft-application.conf\")")
        .config("pekko-raft.node.auto-init = off");
  }

  private static ReplicatedValue<Long, Long> sum(String group) {
    return Replicated.of(group, 0L, Long.class, Long::sum);
  }

  private boolean start(ActorSystem<?> system, String group) {
    PekkoRaft raft = PekkoRaft.get(system);
    List<String> founders = groups.getOrDefault(group, List.of());
    boolean hosts = founders.isEmpty() || founders.contains(system.address().getHost().get());
    if (hosts) {
      UnaryOperator<RaftGroupSetup> options =
          setup -> founders.isEmpty() ? setup : setup.formedOn(founders);
      var ref = raft.start(sum(group), options);
      if (group.equals("main")) {
        mains.put(system.address().getHost().get(), ref);
      }
    }
    return hosts;
  }

  private void add(ApplicationCluster cluster, String group, String... founders) {
    groups.put(group, List.of(founders));
    cluster.names().forEach(name -> cluster.on(name, system -> start(system, group)));
  }

  private static String listing(String... names) {
    return Stream.of(names)
        .map("{ id = %1$s, host = %1$s, port = 2551 }"::formatted)
        .collect(Collectors.joining(", ", "pekko-raft.node.members = [", "]\n"));
  }

  private static <T> T ask(
      ApplicationCluster cluster, String at, Function<PekkoRaft, CompletionStage<T>> call) {
    CompletionStage<T> answer = cluster.on(at, system -> call.apply(PekkoRaft.get(system)));
    return cluster.await("an answer", LIMIT.plusSeconds(1), answer);
  }

  private static List<String> init(ApplicationCluster cluster) {
    return ask(cluster, "a", raft -> raft.form(LIMIT));
  }

  private static RaftMember member(ApplicationCluster cluster, String at, String group) {
    return cluster.on(at, system -> PekkoRaft.get(system).group(group).orElseThrow());
  }

  private static long epoch(ApplicationCluster cluster, String at, String group) {
    RaftMember member = member(cluster, at, group);
    cluster.await(group + " at " + at, LIMIT, () -> member.epoch() != 0);
    return member.epoch();
  }

  private static void assertWaits(ApplicationCluster cluster, String group, String... names) {
    cluster.elapse(Duration.ofSeconds(8));
    for (String name : names) {
      assertThat(member(cluster, name, group).epoch()).as("the epoch at " + name).isZero();
      assertThat(member(cluster, name, group).whyNotStarted())
          .contains("raft init --member " + name + ":2551", "volumes are mounted (here at /data)");
    }
  }

  private static void restartEmpty(ApplicationCluster cluster, List<String> names) {
    names.forEach(cluster::crash);
    names.forEach(name -> cluster.machine(name).disk().wipe());
    names.forEach(cluster::start);
  }

  private static void awaitVoter(ApplicationCluster cluster, String name) {
    for (int i = 0; i < 100 && !votes(cluster, name); i++) {
      cluster.elapse(Duration.ofMillis(200));
    }
    assertThat(votes(cluster, name)).as(name + " votes").isTrue();
    cluster.elapse(Duration.ofSeconds(1));
  }

  private static boolean votes(ApplicationCluster cluster, String name) {
    RaftMember member = member(cluster, name, "main");
    var status = ask(cluster, name, raft -> member.status());
    return member.epoch() != 0
        && status.configuration().isVoter(member.identity().node())
        && status.configuration().has(member.identity().node(), member.identity().incarnation());
  }

  @Test
  void members_that_start_without_their_volumes_confirm_no_write() {
    try (ApplicationCluster cluster = kit().start()) {
      assertWaits(cluster, "main", "a", "b", "c");
      assertThat(init(cluster)).containsExactly("main");
      long formed = epoch(cluster, "c", "main");
      FOUNDERS.forEach(name -> awaitVoter(cluster, name));
      FOUNDERS.forEach(cluster::crash);
      Map<String, Disk.Copy> volumes = new LinkedHashMap<>();
      for (String name : FOUNDERS) {
        cluster.machine(name).disk().settle();
        volumes.put(name, cluster.machine(name).disk().copy());
        cluster.machine(name).disk().wipe();
        cluster.start(name);
      }

      assertWaits(cluster, "main", "a", "b", "c");
      RaftHealth health = ask(cluster, "a", PekkoRaft::health);
      assertThat(health.alive()).isTrue();
      assertThat(health.ready()).isFalse();
      assertThat(health.reason()).contains("raft init", "volumes");
      ReplicatedValueRef<Long, Long> main = Objects.requireNonNull(mains.get("a"));
      String failure = ask(cluster, "a", raft -> main.ask(1L).handle((r, e) -> r + " " + e));
      assertThat(failure).contains("raft init", "volumes");

      FOUNDERS.forEach(cluster::crash);
      volumes.forEach((name, volume) -> cluster.machine(name).disk().putBack(volume));
      FOUNDERS.forEach(cluster::start);
      assertThat(epoch(cluster, "a", "main")).isEqualTo(formed);
    }
  }

  @Test
  void a_new_group_waits_for_the_volumes_unless_most_of_its_founders_have_theirs() {
    try (ApplicationCluster cluster = kit().start()) {
      init(cluster);
      FOUNDERS.forEach(name -> awaitVoter(cluster, name));
      Map<String, Disk.Copy> volumes = new LinkedHashMap<>();
      FOUNDERS.forEach(cluster::crash);
      for (String name : List.of("b", "c")) {
        cluster.machine(name).disk().settle();
        volumes.put(name, cluster.machine(name).disk().copy());
        cluster.machine(name).disk().wipe();
      }
      groups.clear(); // so no member learns that these directories replace others
      groups.put("later", List.of());
      groups.put("pair", List.of("a", "b"));
      FOUNDERS.forEach(cluster::start);
      assertWaits(cluster, "later", "b", "c");
      assertWaits(cluster, "pair", "b");

      cluster.crash("b");
      cluster.machine("b").disk().putBack(Objects.requireNonNull(volumes.get("b")));
      cluster.start("b");
      FOUNDERS.forEach(name -> epoch(cluster, name, "later"));
      epoch(cluster, "b", "pair");
    }
  }

  @Test
  void a_directory_that_any_group_has_readmitted_follows_one_founder_into_a_new_group() {
    groups.clear();
    groups.put("main", FOUNDERS);
    try (ApplicationCluster cluster = kit().start()) {
      init(cluster);
      FOUNDERS.forEach(name -> awaitVoter(cluster, name));
      restartEmpty(cluster, List.of("b"));
      awaitVoter(cluster, "b");
      add(cluster, "pair", "b", "c");
      add(cluster, "lone", "b");
      epoch(cluster, "b", "pair");
      assertWaits(cluster, "lone", "b");
    }
  }

  @Test
  void one_init_is_enough_for_groups_with_named_founders_and_for_later_groups() {
    groups.clear();
    groups.put("pair", List.of("a", "b"));
    groups.put("lone", List.of("b"));
    try (ApplicationCluster cluster = kit().start()) {
      assertWaits(cluster, "pair", "a", "b");
      assertWaits(cluster, "lone", "b");
      assertThat(init(cluster)).containsExactly("lone", "pair");

      FOUNDERS.forEach(cluster::losePower);
      FOUNDERS.forEach(cluster::start);
      add(cluster, "later", "c");
      add(cluster, "main");
      epoch(cluster, "c", "later");
      epoch(cluster, "c", "main");
    }
  }

  @Test
  void a_restart_of_any_member_during_init_needs_no_second_init_once_a_directory_has_recorded_it() {
    groups.put("pair", List.of("b", "c"));
    String byIds =
        """
        pekko-raft.addresses.from = discovery
        pekko-raft.addresses.discovery { method = config, service-name = all }
        pekko.discovery.config.services.all.endpoints = [
          { host = a, port = 2551 }, { host = b, port = 2551 }, { host = c, port = 2551 }]
        """;
    for (int step = 0; step < 9; step++) {
      try (ApplicationCluster cluster = kit().config(byIds).seed(step).start()) {
        cluster.elapse(Duration.ofSeconds(4));
        var unused = cluster.on("a", system -> PekkoRaft.get(system).form(LIMIT));
        cluster.await(
            "b's record",
            LIMIT,
            () -> !member(cluster, "b", "pair").whyNotStarted().contains("init"));
        cluster.elapse(Duration.ofMillis(step / 3 * 4L));
        cluster.losePower(FOUNDERS.get(step % 3));
        cluster.start(FOUNDERS.get(step % 3));
        FOUNDERS.forEach(name -> epoch(cluster, name, "main"));
        epoch(cluster, "c", "pair");
      }
    }
  }

  @Test
  void later_groups_form_by_themselves_after_each_disk_was_replaced_but_a_lost_group_does_not() {
    groups.put("lone", List.of("b"));
    try (ApplicationCluster cluster = kit().start()) {
      init(cluster);
      long formed = epoch(cluster, "b", "main");
      FOUNDERS.forEach(name -> awaitVoter(cluster, name));

      restartEmpty(cluster, List.of("b"));
      awaitVoter(cluster, "b");
      add(cluster, "pair", "b", "c");
      epoch(cluster, "b", "pair");
      groups.remove("pair");
      for (String name : List.of("a", "c")) {
        restartEmpty(cluster, List.of(name));
        awaitVoter(cluster, name);
      }
      add(cluster, "later");
      epoch(cluster, "b", "later");
      cluster.crash("b");
      cluster.start("b");

      assertThat(epoch(cluster, "b", "main")).isEqualTo(formed);
      assertWaits(cluster, "lone", "b");
    }
  }

  @Test
  void a_process_that_has_joined_forms_a_group_of_its_own_by_itself() {
    ApplicationTestKit kit = kit().processes(2).config("a", listing("a"));
    try (ApplicationCluster cluster = kit.config("b", JOIN + listing("a", "b")).start()) {
      assertWaits(cluster, "main", "a");
      init(cluster);
      awaitVoter(cluster, "b");
      add(cluster, "own", "b");
      epoch(cluster, "b", "own");
    }
  }

  @Test
  void a_tenant_that_is_created_after_the_loss_of_all_disks_lets_no_other_group_form() {
    try (ApplicationCluster cluster = kit().start()) {
      for (String name : FOUNDERS) {
        cluster.on(
            name, system -> PekkoRaft.get(system).start(sum("tenant"), RaftGroupSetup::joining));
      }
      ask(cluster, "a", raft -> raft.form("tenant", FOUNDERS, LIMIT));
      assertWaits(cluster, "main", "a", "b", "c");
    }
  }

  @Test
  void groups_that_a_restore_has_left_out_wait_for_init(@TempDir Path directory) {
    groups.put("other", List.of());
    groups.put("pair", List.of("b", "c"));
    try (ApplicationCluster cluster = kit().start()) {
      init(cluster);
      awaitVoter(cluster, "a");
      Backup backup = new Backup(cluster, "a", member(cluster, "a", "main"), directory);
      cluster.crash("a");
      backup.restoreAt("a");
      List.of("b", "c").forEach(name -> cluster.configure(name, JOIN));
      restartEmpty(cluster, List.of("b", "c"));
      cluster.start("a");
      List.of("b", "c").forEach(name -> awaitVoter(cluster, name));
      FOUNDERS.forEach(name -> cluster.configure(name, ""));
      FOUNDERS.forEach(cluster::crash);
      FOUNDERS.forEach(cluster::start);

      assertWaits(cluster, "other", "a", "b", "c");
      assertWaits(cluster, "pair", "b", "c");
      assertThat(init(cluster)).containsExactly("other", "pair");
    }
  }

  @Test
  void a_directory_whose_groups_were_formed_without_init_needs_none_for_later_groups() {
    try (ApplicationCluster cluster = kit().config("pekko-raft.node.auto-init = on").start()) {
      FOUNDERS.forEach(name -> awaitVoter(cluster, name));
      FOUNDERS.forEach(name -> cluster.configure(name, "pekko-raft.node.auto-init = off"));
      FOUNDERS.forEach(cluster::crash);
      FOUNDERS.forEach(cluster::start);
      add(cluster, "later", "b");
      epoch(cluster, "b", "later");
    }
  }

  @Test
  void a_damaged_mark_does_not_let_an_empty_directory_form_a_group() {
    try (ApplicationCluster cluster = kit().processes(1).start()) {
      cluster.crash("a");
      cluster.machine("a").disk().spoil("/data", InitMark.NAME, bytes -> bytes[0]++);
      cluster.start("a");
      assertWaits(cluster, "main", "a");
      assertThat(init(cluster)).containsExactly("main");
    }
  }

  @Test
  void the_kit_forms_the_groups_whatever_the_files_for_production_say() {
    ApplicationTestKit kit =
        ApplicationTestKit.of(system -> start(system, "main"))
            .config("include required(classpath(\"waits-for-init.conf\"))");
    try (ApplicationCluster cluster = kit.start()) {
      epoch(cluster, "a", "main");
    }
  }
}
