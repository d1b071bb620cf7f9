package io.pekkoraft.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.pekkoraft.api.CommandContext;
import io.pekkoraft.api.Effect;
import io.pekkoraft.api.MembershipOutcome;
import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.cli.RaftCommand;
import io.pekkoraft.cli.Tools;
import io.pekkoraft.cli.command.Console;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.metrics.RaftMetrics;
import io.pekkoraft.node.NodeObservers;
import io.pekkoraft.role.context.NodeObserver;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs {@code bin/raft} against an application that embeds groups and has no HTTP server. */
@Tag("slow")
class RemoteToolTest {
  /**
   * Given only a port, the tool can find out the name of an actor system only if that system logs
   * warnings, as it does by default.
   */
  private static final String LOG_WARNINGS = "pekko.loglevel = WARNING\n";

  private static final String JOINS = LOG_WARNINGS + "pekko-raft.node.join = true\n";

  private static final String[] LIST_MEMBERS = {"members", "--wait", "2"};

  @TempDir Path temp;

  private record Result(int code, String text) {}

  private static Result raft(String member, String... words) {
    List<String> arguments = new ArrayList<>(List.of("--member", member, "--timeout", "5"));
    arguments.addAll(List.of(words));
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    int code = Tools.raft(out, arguments.toArray(String[]::new));
    return new Result(code, out.toString(UTF_8));
  }

  private static Result raft(Systems systems, String id, String... words) {
    return raft("127.0.0.1:" + systems.port(id), words);
  }

  private static void assertDone(String text, Result result) {
    assertThat(result.text()).contains(text);
    assertThat(result.code()).as(result.text()).isZero();
  }

  private static RaftMember start(Systems systems, String id, String settings) {
    return PekkoRaft.get(systems.start(id, settings)).start("counter", new Counter());
  }

  /** Forms a group of three, and waits until it has a leader. */
  private static void form(Systems systems, String settings) {
    String founders = LOG_WARNINGS + systems.members("a", "b", "c") + settings;
    start(systems, "a", founders);
    start(systems, "b", founders);
    Systems.count(start(systems, "c", founders), "first");
  }

  @ParameterizedTest
  @ValueSource(strings = {"on", "off"})
  void the_address_of_one_member_suffices_to_list_and_change_the_members(String tcp) {
    String settings = "pekko-raft.lane.enabled = " + tcp + '\n';
    try (Systems systems = new Systems(temp, "a", "b", "c", "d")) {
      form(systems, settings);
      start(systems, "d", JOINS + settings);
      assertDone("d votes", raft(systems, "a", "add", "d"));
      Result members = raft(systems, "d", "members");
      assertDone("leads ", members);
      assertThat(members.text().lines())
          .hasSize(5)
          .anySatisfy(line -> assertThat(line).startsWith("d  ").endsWith(":" + systems.port("d")));

      assertDone("a is no member any more", raft(systems, "a", "remove", "a"));
      assertDone(" leads", raft(systems, "c", "transfer"));
      Result status = raft(systems, "c", "status");
      assertDone("  leader  term", status);
      assertThat(status.text()).contains("b  ", "c  ", "d  ").doesNotContain("a  ", "answer");

      Result why = raft(systems, "c", "why");
      assertDone(" leads term ", why);
      assertThat(why.text()).contains("has all of the log", "what has changed:", " s ago: ");
      assertDone("c ", raft(systems, "c", "why", "c"));
    }
  }

  /** Asks for a mail that can never be sent. */
  private static final class Mailer extends Counter {
    @Override
    public byte[] apply(CommandContext context, byte[] command) {
      context.effect(command);
      return apply(context.index(), command);
    }

    @Override
    public CompletionStage<?> carryOut(Effect mail) {
      return CompletableFuture.failedFuture(new SocketException("no such mailbox"));
    }
  }

  @Test
  void the_tool_lists_the_effects_that_the_meters_count_and_gives_one_up() {
    try (Systems systems = new Systems(temp, "a")) {
      ActorSystem<?> system = systems.start("a", LOG_WARNINGS + systems.members("a"));
      MeterRegistry meters = new SimpleMeterRegistry();
      RaftMetrics.bind(system, meters);
      RaftMember member = PekkoRaft.get(system).start("mails", new Mailer());
      Systems.count(member, "mail");
      Systems.await(
          "the meters show a mail that has failed",
          () ->
              member.waitingEffects().oldest().stream().anyMatch(mail -> mail.failures() > 0)
                  && gauge(meters, "waiting") == 1
                  && gauge(meters, "age") > 0);
      String id = member.waitingEffects().oldest().get(0).id();

      Result listed = raft(systems, "a", "effects");
      assertDone(id, listed);
      assertThat(listed.text()).contains("java.net.SocketException").doesNotContain("mailbox");
      assertDone("no effect waits", raft(systems, "a", "effects", "--give-up", id));
      Result again = raft(systems, "a", "effects", "--give-up", id);
      assertThat(again.code()).isNotZero();
      assertThat(again.text()).contains("no effect with this id");
    }
  }

  private static double gauge(MeterRegistry meters, String name) {
    return meters.find("pekko.raft.effects." + name).gauges().stream()
        .mapToDouble(Gauge::value)
        .sum();
  }

  @Test
  @Tag("extended")
  void the_tool_waits_for_a_silent_member_as_long_as_the_user_has_asked() {
    try (Systems systems = new Systems(temp, "a", "b", "c")) {
      form(systems, "");
      systems.kill("c");
      List<String> arguments =
          List.of("members", "--member", "127.0.0.1:" + systems.port("a"), "--timeout", "12");
      ByteArrayOutputStream out = new ByteArrayOutputStream();

      long start = System.nanoTime();
      int code = Tools.raft(out, arguments.toArray(String[]::new));

      assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThan(Duration.ofSeconds(12));
      assertDone("no answer", new Result(code, out.toString(UTF_8)));
    }
  }

  private static Result init(Systems systems, String input, String... options) {
    List<String> arguments =
        new ArrayList<>(List.of("init", "--member", "127.0.0.1:" + systems.port("a")));
    arguments.addAll(List.of(options));
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    Console console =
        new Console(Map.of(), new ByteArrayInputStream(input.getBytes(UTF_8)), out, out);
    int code = RaftCommand.run(console, arguments.toArray(String[]::new));
    return new Result(code, out.toString(UTF_8));
  }

  @Test
  void init_names_the_waiting_groups_and_forms_them_only_after_a_yes() {
    try (Systems systems = new Systems(temp, "a", "b")) {
      RaftMember a = start(systems, "a", JOINS);
      Result early = init(systems, "yes\n", "--wait", "1");
      assertThat(early.text()).contains("not formed: 'b' at", "does not answer");
      assertThat(early.code()).isEqualTo(1);

      CompletableFuture<Result> asked = CompletableFuture.supplyAsync(() -> init(systems, "no\n"));
      RaftMember b = start(systems, "b", JOINS);
      Result declined = asked.join();
      assertThat(declined.text())
          .contains("plan: a, b form these groups", "  counter", "nothing was changed");
      assertThat(declined.code()).isEqualTo(1);
      assertThat(a.whyNotStarted()).contains("raft init --member 127.0.0.1:" + systems.port("a"));

      assertDone("formed: counter", init(systems, "yes\n"));
      Systems.count(b, "first");
      assertDone("\"formed\":[]", init(systems, "", "--yes", "--json"));
    }
  }

  /** Counts the members that sleep. */
  private record Sleepers(AtomicInteger count) implements NodeObserver {
    @Override
    public void sleeps(boolean asleep) {
      count.addAndGet(asleep ? 1 : -1);
    }
  }

  /**
   * The test lets the idle groups go to sleep, so that a JVM pause cannot fail it. After a pause of
   * two seconds, an awake member would be reported as degraded until its next heartbeat.
   */
  @Test
  void the_groups_command_summarizes_many_groups_and_lists_unhealthy_ones_first() {
    try (Systems systems = new Systems(temp, "a")) {
      ActorSystem<Void> system =
          systems.start("a", LOG_WARNINGS + "pekko-raft.sleep.after = 100 ms");
      Sleepers sleepers = new Sleepers(new AtomicInteger());
      NodeObservers.add(system, (group, self) -> sleepers);
      PekkoRaft raft = PekkoRaft.get(system);
      List<RaftMember> members =
          IntStream.range(0, 60).mapToObj(i -> raft.start("g" + i, new Counter())).toList();
      members.forEach(member -> Systems.count(member, "first"));
      Systems.await("all groups sleep", () -> sleepers.count().get() == 60);
      assertThat(raft(systems, "a", "groups"))
          .isEqualTo(new Result(0, "60 groups: 60 healthy\na leads 60\n"));
      assertThat(raft(systems, "a", "why").text())
          .contains("group g0:\na leads", "group g59:\na leads");
      assertThat(raft(systems, "a", "why", "--group", "g").text())
          .contains(" and 50 more. raft groups shows");

      members
          .subList(48, 60)
          .forEach(member -> member.stop(Duration.ofSeconds(20)).toCompletableFuture().join());
      Result troubled = raft(systems, "a", "groups");
      assertThat(troubled.code()).isEqualTo(1);
      assertThat(troubled.text())
          .startsWith("60 groups: 12 stopped, 48 healthy\na leads 48\n  g48  stopped")
          .endsWith("and 2 more; --all lists every group\n");
      assertThat(raft(systems, "a", "groups", "--all").text())
          .contains("48 healthy")
          .hasLineCount(62);
      assertThat(raft(systems, "a", "groups", "--json").text())
          .contains("\"leaders\":{\"a\":48}", "\"name\":\"g0\"");
    }
  }

  @Test
  void the_why_command_reports_a_follower_that_stopped_applying_or_is_down() {
    try (Systems systems = new Systems(temp, "a", "b", "c")) {
      RaftMember a = start(systems, "a", LOG_WARNINGS);
      RaftMember b = start(systems, "b", LOG_WARNINGS);
      Counter broken =
          new Counter() {
            @Override
            public byte[] apply(long index, byte[] command) {
              throw new IllegalStateException("broken");
            }

            @Override
            public void restore(InputStream in) {
              throw new IllegalStateException("broken");
            }
          };
      RaftMember c = PekkoRaft.get(systems.start("c", LOG_WARNINGS)).start("counter", broken);
      Systems.count(a, "first");
      Systems.await(
          "c has stopped", () -> c.status().toCompletableFuture().join().stopped() != null);
      Systems.await("a or b leads", () -> a.leadership() != null || b.leadership() != null);
      // A newly elected leader does not know that c has stopped applying until c answers a
      // heartbeat.
      Systems.await(
          "the leader has heard of the failure",
          () -> raft(systems, "a", "why").text().contains("c says: "));
      assertDone("c says: applying has stopped", raft(systems, "a", "why"));

      systems.kill("c");
      assertThat(raft(systems, "a", "why", "c").text()).contains("c does not answer");
    }
  }

  @Test
  void a_process_that_is_just_joining_can_be_made_a_learner() {
    try (Systems systems = new Systems(temp, "a", "b", "c", "d")) {
      form(systems, "");
      start(systems, "d", JOINS);
      assertDone("d learns", raft(systems, "b", "add", "d", "--learner"));
      assertDone("d        learns", raft(systems, "d", "members"));
    }
  }

  @Test
  void a_process_that_has_not_joined_yet_can_be_made_a_learner() {
    try (Systems systems = new Systems(temp, "a", "b", "c", "d")) {
      form(systems, "");
      assertDone("d will learn", raft(systems, "b", "add", "d", "--learner"));
      assertThat(raft(systems, "b", "add", "d", "--wait", "1").text())
          .contains("d has not asked to join", "give --wait SECONDS");

      RaftMember d = start(systems, "d", JOINS);
      Systems.await(
          "it has joined", () -> d.status().toCompletableFuture().join().commitIndex() > 0);
      assertDone("d learns", raft(systems, "b", "add", "d", "--learner"));
      assertThat(d.status().toCompletableFuture().join().configuration().describe())
          .isEqualTo("a, b, c, d (learns)");
      assertDone("d votes", raft(systems, "b", "add", "d"));
    }
  }

  @Test
  void all_groups_are_shown_unless_one_is_named() {
    try (Systems systems = new Systems(temp, "a")) {
      PekkoRaft raft = PekkoRaft.get(systems.start("a", LOG_WARNINGS));
      Result none = raft(systems, "a", "members");
      assertThat(none.text()).contains("is not a member of any group");
      assertThat(none.code()).isEqualTo(1);

      RaftGroup stock = raft.start("stock", new Counter());
      Systems.await("the group has a leader", () -> stock.leadership() != null);
      Systems.await("the coordination has a leader", () -> raft.session().reason().isEmpty());
      assertDone("a  leader", raft(systems, "a", "status"));
      assertDone("a  leader", raft(systems, "a", "status", "--group", "coordination"));

      Systems.count(raft.start("orders", new Counter()), "first");
      Result several = raft(systems, "a", "members");
      assertThat(several.text())
          .containsSubsequence("group orders:", "group stock:", "group coordination:");
      assertThat(several.code()).isZero();
      assertThat(raft(systems, "a", "members", "--group", "order").text())
          .contains("no group 'order'; the groups are orders, stock, coordination");
    }
  }

  @Test
  void each_cause_of_an_unreachable_member_gets_its_own_error() throws Exception {
    InetAddress loopback = InetAddress.getLoopbackAddress();
    try (Systems systems = new Systems(temp, "a");
        Socket nobody = new Socket();
        ServerSocket silent = new ServerSocket(0, 5, loopback)) {
      nobody.bind(new InetSocketAddress(loopback, 0)); // Reserves the port without listening.
      assertRefused(
          "no process can be reached at", raft("127.0.0.1:" + nobody.getLocalPort(), LIST_MEMBERS));
      assertRefused("NAME@127.0.0.1:", raft("127.0.0.1:" + silent.getLocalPort(), LIST_MEMBERS));

      systems.start("a", LOG_WARNINGS); // Pekko without pekko-raft
      String a = "127.0.0.1:" + systems.port("a");
      assertRefused("runs no pekko-raft", raft("shop@" + a, LIST_MEMBERS));
      assertRefused("--config FILE", raft(a, LIST_MEMBERS));

      Result malformed = raft("127.0.0.1", LIST_MEMBERS);
      assertThat(malformed.text()).contains("--member takes HOST:PORT");
      assertThat(malformed.code()).isEqualTo(2);
    }
  }

  private static void assertRefused(String text, Result result) {
    assertThat(result.text()).startsWith("not done: ").contains(text);
    assertThat(result.code()).isEqualTo(1);
  }

  @Test
  void with_tls_the_tool_presents_the_certificate_of_the_application() throws Exception {
    Certificates certificates = new Certificates(Files.createDirectory(temp.resolve("keys")));
    certificates.create("shop", "ip:127.0.0.1");
    String tls = certificates.configuration("shop", "shop");
    Path file = Files.writeString(temp.resolve("application.conf"), tls + LOG_WARNINGS);
    try (Systems systems = new Systems(temp, "a")) {
      RaftMember member = start(systems, "a", LOG_WARNINGS + tls);
      Systems.count(member, "first");
      assertDone("a        leads", raft(systems, "a", "members", "--config", file.toString()));
      assertRefused("--config FILE", raft("127.0.0.1:" + systems.port("a"), LIST_MEMBERS));
    }
  }

  /** Tries to remove a member. Callers retry, because a busy machine can cause an election. */
  private static boolean isRemoved(DistantMember by, NodeId who, Duration timeout) {
    Configuration present =
        by.status("counter", timeout).toCompletableFuture().join().configuration();
    return present.member(who) == null
        || by.changeMembers("counter", present, present.without(who), timeout)
                .toCompletableFuture()
                .join()
            instanceof MembershipOutcome.Changed;
  }

  @Test
  void a_process_without_a_member_sees_the_groups_and_changes_them() throws Exception {
    try (Systems systems = new Systems(temp, "a", "b", "c")) {
      form(systems, "");
      ActorSystem<Void> client =
          systems.startAs("office", "client", "pekko-raft.node { id = \"\", data-dir = \"\" }");
      DistantMember a = DistantMember.at(client, "pekko://shop@127.0.0.1:" + systems.port("a"));
      Duration timeout = Duration.ofSeconds(20);
      assertThat(a.groups(timeout).toCompletableFuture().get()).containsExactly("counter");
      Systems.await("c is removed", () -> isRemoved(a, NodeId.of("c"), timeout));
      assertThat(a.status("none", timeout))
          .failsWithin(timeout)
          .withThrowableThat()
          .withMessageContaining("the group 'none' has no member at");
    }
  }

  @ParameterizedTest
  @CsvSource({"'pekko, akka', ''", "akka, akka://"})
  void an_application_that_still_uses_akkas_protocol_name_is_backed_up(
      String accepted, String prefix, @TempDir Path backups) {
    String akka =
        "pekko.remote { protocol-name = akka, accept-protocol-names = [%s] }".formatted(accepted);
    try (Systems systems = new Systems(temp, "a")) {
      Systems.count(start(systems, "a", LOG_WARNINGS + akka), "first");
      String member = prefix + "127.0.0.1:" + systems.port("a");

      assertDone("a  leader", raft(member, "status"));
      assertDone("is complete", raft(member, "backup", backups.toString()));
    }
  }
}
