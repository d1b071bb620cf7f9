package io.pekkoraft.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.MembershipOutcome;
import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.bootstrap.local.RaftTool;
import io.pekkoraft.cli.RaftCommand;
import io.pekkoraft.cli.command.Console;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.node.NodeObservers;
import io.pekkoraft.role.NodeObserver;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code bin/raft} and an application that embeds groups, and serves no HTTP. */
@Tag("slow")
class RemoteToolTest {
  /** As by default: it takes Pekko's warnings to find a system by its port. */
  private static final String USUAL = "pekko.loglevel = WARNING\n";

  private static final String JOINS = USUAL + "pekko-raft.node.join = true\n";

  private static final String[] LOOKS = {"members", "--wait", "2"};

  @TempDir Path temp;

  private record Said(int code, String text) {}

  private static Said raft(String member, String... words) {
    List<String> arguments = new ArrayList<>(List.of("--member", member, "--timeout", "5"));
    arguments.addAll(List.of(words));
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    int code = RaftTool.run(out, arguments.toArray(String[]::new));
    return new Said(code, out.toString(UTF_8));
  }

  private static Said raft(Systems systems, String id, String... words) {
    return raft("127.0.0.1:" + systems.port(id), words);
  }

  private static void assertDone(String text, Said said) {
    assertThat(said.text()).contains(text);
    assertThat(said.code()).as(said.text()).isZero();
  }

  private static RaftMember start(Systems systems, String id, String settings) {
    return PekkoRaft.get(systems.start(id, settings)).start("counter", new Counter());
  }

  /** Three that form a group; returns when it has a leader. */
  private static void form(Systems systems, String settings) {
    String founders = USUAL + systems.members("a", "b", "c") + settings;
    start(systems, "a", founders);
    start(systems, "b", founders);
    Systems.count(start(systems, "c", founders), "first");
  }

  @ParameterizedTest
  @ValueSource(strings = {"on", "off"})
  void it_shows_and_changes_the_members_by_the_address_of_one(String tcp) {
    String settings = "pekko-raft.lane.enabled = " + tcp + '\n';
    try (Systems systems = new Systems(temp, "a", "b", "c", "d")) {
      form(systems, settings);
      start(systems, "d", JOINS + settings);
      assertDone("d votes", raft(systems, "a", "add", "d"));
      Said members = raft(systems, "d", "members");
      assertDone("leads ", members);
      assertThat(members.text().lines())
          .hasSize(5)
          .anySatisfy(line -> assertThat(line).startsWith("d  ").endsWith(":" + systems.port("d")));

      assertDone("a is no member any more", raft(systems, "a", "remove", "a"));
      assertDone(" leads", raft(systems, "c", "transfer"));
      Said status = raft(systems, "c", "status");
      assertDone("  leader  term", status);
      assertThat(status.text()).contains("b  ", "c  ", "d  ").doesNotContain("a  ", "answer");

      Said why = raft(systems, "c", "why");
      assertDone(" leads term ", why);
      assertThat(why.text()).contains("has all of the log", "what has changed:", " s ago: ");
      assertDone("c ", raft(systems, "c", "why", "c"));
    }
  }

  private static Said init(Systems systems, String input, String... options) {
    List<String> arguments =
        new ArrayList<>(List.of("init", "--member", "127.0.0.1:" + systems.port("a")));
    arguments.addAll(List.of(options));
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    Console console =
        new Console(Map.of(), new ByteArrayInputStream(input.getBytes(UTF_8)), out, out);
    int code = RaftCommand.run(console, arguments.toArray(String[]::new));
    return new Said(code, out.toString(UTF_8));
  }

  @Test
  void init_names_the_waiting_groups_and_forms_them_only_after_a_yes() {
    try (Systems systems = new Systems(temp, "a", "b")) {
      RaftMember a = start(systems, "a", JOINS);
      Said early = init(systems, "yes\n", "--wait", "1");
      assertThat(early.text()).contains("not formed: 'b' at", "does not answer");
      assertThat(early.code()).isEqualTo(1);

      CompletableFuture<Said> asked = CompletableFuture.supplyAsync(() -> init(systems, "no\n"));
      RaftMember b = start(systems, "b", JOINS);
      Said declined = asked.join();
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
   * The groups sleep, because a member that is awake counts as degraded from a pause of two seconds
   * until its next heartbeat. The state of a sleeping member does not age.
   */
  @Test
  void groups_counts_many_groups_and_names_the_troubled_ones_first() {
    try (Systems systems = new Systems(temp, "a")) {
      ActorSystem<Void> system = systems.start("a", USUAL + "pekko-raft.sleep.after = 100 ms");
      Sleepers sleepers = new Sleepers(new AtomicInteger());
      NodeObservers.add(system, (group, self) -> sleepers);
      PekkoRaft raft = PekkoRaft.get(system);
      List<RaftMember> members =
          IntStream.range(0, 60).mapToObj(i -> raft.start("g" + i, new Counter())).toList();
      members.forEach(member -> Systems.count(member, "first"));
      Systems.await("all groups sleep", () -> sleepers.count().get() == 60);
      assertThat(raft(systems, "a", "groups"))
          .isEqualTo(new Said(0, "60 groups: 60 healthy\na leads 60\n"));
      assertThat(raft(systems, "a", "why").text())
          .contains("group g0:\na leads", "group g59:\na leads");
      assertThat(raft(systems, "a", "why", "--group", "g").text())
          .contains(" and 50 more. raft groups shows");

      members
          .subList(48, 60)
          .forEach(member -> member.stop(Duration.ofSeconds(20)).toCompletableFuture().join());
      Said troubled = raft(systems, "a", "groups");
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
  void why_names_a_follower_that_applies_nothing_and_one_that_is_down() {
    try (Systems systems = new Systems(temp, "a", "b", "c")) {
      RaftMember a = start(systems, "a", USUAL);
      RaftMember b = start(systems, "b", USUAL);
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
      RaftMember c = PekkoRaft.get(systems.start("c", USUAL)).start("counter", broken);
      Systems.count(a, "first");
      Systems.await(
          "c has stopped", () -> c.status().toCompletableFuture().join().stopped() != null);
      Systems.await("c follows", () -> a.leadership() != null || b.leadership() != null);
      // A new leader learns of it only with c's answer to a heartbeat.
      Systems.await(
          "the leader has heard of it",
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
  void a_process_that_has_yet_to_join_can_be_made_a_learner() {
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
  void several_groups_are_all_shown_unless_one_is_named() {
    try (Systems systems = new Systems(temp, "a")) {
      PekkoRaft raft = PekkoRaft.get(systems.start("a", USUAL));
      Said none = raft(systems, "a", "members");
      assertThat(none.text()).contains("is a member of no group");
      assertThat(none.code()).isEqualTo(1);

      RaftGroup stock = raft.start("stock", new Counter());
      Systems.await("the group has a leader", () -> stock.leadership() != null);
      Systems.await("the coordination has a leader", () -> raft.session().reason().isEmpty());
      assertDone("a  leader", raft(systems, "a", "status"));
      assertDone("a  leader", raft(systems, "a", "status", "--group", "coordination"));

      Systems.count(raft.start("orders", new Counter()), "first");
      Said several = raft(systems, "a", "members");
      assertThat(several.text())
          .containsSubsequence("group orders:", "group stock:", "group coordination:");
      assertThat(several.code()).isZero();
      assertThat(raft(systems, "a", "members", "--group", "order").text())
          .contains("no group order, but orders, stock, coordination");
    }
  }

  @Test
  void who_cannot_be_asked_is_told_apart_by_the_deadline() throws Exception {
    InetAddress loopback = InetAddress.getLoopbackAddress();
    try (Systems systems = new Systems(temp, "a");
        Socket nobody = new Socket();
        ServerSocket silent = new ServerSocket(0, 5, loopback)) {
      nobody.bind(new InetSocketAddress(loopback, 0)); // nor can anybody else listen there
      assertRefused("nobody can be reached at", raft("127.0.0.1:" + nobody.getLocalPort(), LOOKS));
      assertRefused("NAME@127.0.0.1:", raft("127.0.0.1:" + silent.getLocalPort(), LOOKS));

      systems.start("a", USUAL); // Pekko alone
      String a = "127.0.0.1:" + systems.port("a");
      assertRefused("runs no pekko-raft", raft("shop@" + a, LOOKS));
      assertRefused("--config FILE", raft(a, LOOKS));

      Said malformed = raft("127.0.0.1", LOOKS);
      assertThat(malformed.text()).contains("--member takes HOST:PORT");
      assertThat(malformed.code()).isEqualTo(2);
    }
  }

  private static void assertRefused(String text, Said said) {
    assertThat(said.text()).startsWith("not done: ").contains(text);
    assertThat(said.code()).isEqualTo(1);
  }

  @Test
  void with_tls_it_shows_a_certificate_as_the_application_does() throws Exception {
    Certificates certificates = new Certificates(Files.createDirectory(temp.resolve("keys")));
    certificates.create("shop", "ip:127.0.0.1");
    String tls = certificates.configuration("shop", "shop");
    Path file = Files.writeString(temp.resolve("application.conf"), tls + USUAL);
    try (Systems systems = new Systems(temp, "a")) {
      RaftMember member = start(systems, "a", USUAL + tls);
      Systems.count(member, "first");
      assertDone("a        leads", raft(systems, "a", "members", "--config", file.toString()));
      assertRefused("--config FILE", raft("127.0.0.1:" + systems.port("a"), LOOKS));
    }
  }

  /** A busy machine may elect meanwhile: then it is asked again. */
  private static boolean isRemoved(DistantMember by, NodeId who, Duration soon) {
    Configuration present = by.status("counter", soon).toCompletableFuture().join().configuration();
    return present.member(who) == null
        || by.changeMembers("counter", present, present.without(who), soon)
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
      Duration soon = Duration.ofSeconds(20);
      assertThat(a.groups(soon).toCompletableFuture().get()).containsExactly("counter");
      Systems.await("c is removed", () -> isRemoved(a, NodeId.of("c"), soon));
      assertThat(a.status("none", soon))
          .failsWithin(soon)
          .withThrowableThat()
          .withMessageContaining("the group 'none' has no member at");
    }
  }
}
