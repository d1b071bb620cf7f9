package io.pekkoraft.simulated;

import static io.pekkoraft.simulated.ThreeMembers.TIMEOUT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.CommandContext;
import io.pekkoraft.api.Effect;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftHealth;
import io.pekkoraft.api.StateMachine;
import io.pekkoraft.api.WaitingEffects;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.testkit.Cluster;
import io.pekkoraft.testkit.RaftTestKit;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Effects that always fail or never end hold up neither other effects nor the group. */
@ExtendWith(QuietLog.class)
@Tag("slow")
final class BadEffectsTest {
  private static final Duration SECOND = Duration.ofSeconds(1);

  private final List<String> attempts = new ArrayList<>();
  private final List<CompletableFuture<?>> unanswered = new ArrayList<>();
  private final IOException noMailbox = new IOException("no such mailbox");

  /** The command "KIND N" asks for N mails or timers. The reply is the number of all so far. */
  private final class Mailer implements StateMachine {
    private int count;

    @Override
    public byte[] apply(long index, byte[] command) {
      throw new UnsupportedOperationException();
    }

    @Override
    public byte[] apply(CommandContext context, byte[] command) {
      String[] words = new String(command, UTF_8).split(" ", 2);
      for (int left = Integer.parseInt(words[1]); left > 0; left--) {
        count++;
        if (words[0].equals("timer")) {
          context.startTimer("t" + count, Duration.ofDays(1));
        } else if (words[0].equals("careful")) {
          try {
            context.effect(words[0].getBytes(UTF_8));
          } catch (IllegalStateException full) {
            count--;
          }
        } else {
          context.effect(words[0].getBytes(UTF_8));
        }
      }
      return String.valueOf(count).getBytes(UTF_8);
    }

    @Override
    public CompletionStage<?> carryOut(Effect effect) {
      String kind = new String(effect.content(), UTF_8);
      attempts.add(kind);
      if (kind.equals("unanswered")) {
        unanswered.add(new CompletableFuture<>());
        return unanswered.get(unanswered.size() - 1);
      }
      return kind.equals("refused")
          ? CompletableFuture.failedFuture(noMailbox)
          : CompletableFuture.completedFuture(true);
    }

    @Override
    public void writeSnapshot(OutputStream out) throws IOException {
      new DataOutputStream(out).writeInt(count);
    }

    @Override
    public void restore(InputStream in) throws IOException {
      count = new DataInputStream(in).readInt();
    }
  }

  private final ThreeMembers group =
      new ThreeMembers(
          ApplicationTestKit.of(
              system -> PekkoRaft.get(system).start(ThreeMembers.GROUP, new Mailer())));
  private final ApplicationCluster cluster = group.cluster;

  @AfterEach
  void close() {
    group.close();
  }

  private Outcome propose(String at, String command) {
    return group.ask(at, member -> member.propose(command.getBytes(UTF_8), TIMEOUT));
  }

  private int count(String at, String command) {
    return Integer.parseInt(new String(((Outcome.Committed) propose(at, command)).result(), UTF_8));
  }

  private String leader() {
    return String.valueOf(group.status("a").leader());
  }

  private WaitingEffects waiting(String at) {
    return group.member(at).waitingEffects();
  }

  @ParameterizedTest
  @CsvSource({"refused, 1", "unanswered, 11"})
  void a_new_effect_overtakes_thousands_of_bad_ones(String bad, int seconds) {
    count("a", bad + " 3000");
    count("a", "good 1");
    cluster.await("the mail", Duration.ofSeconds(seconds), () -> attempts.contains("good"));
    count("a", "next 1");
    cluster.await("the next mail", Duration.ofSeconds(seconds), () -> attempts.contains("next"));
  }

  @Test
  void an_effect_in_the_midst_of_failing_ones_gets_its_turn() {
    count("a", "refused 1000");
    count("a", "good 1");
    count("a", "refused 1000");
    cluster.await("the mail", Duration.ofSeconds(5), () -> attempts.contains("good"));
  }

  @Test
  void an_overdue_attempt_frees_its_place_is_not_repeated_and_counts_when_it_ends() {
    count("a", "unanswered 65");
    cluster.elapse(Duration.ofSeconds(9));
    assertThat(attempts).hasSize(64);
    cluster.elapse(Duration.ofSeconds(30));
    assertThat(attempts).hasSize(65);

    unanswered.forEach(stage -> stage.complete(null));
    cluster.await("an empty table", SECOND, () -> waiting("a").count() == 0);
  }

  @Test
  void health_names_an_old_effect_until_an_operator_gives_it_up() {
    count("a", "refused 1");
    cluster.elapse(Duration.ofSeconds(55));
    assertThat(RaftHealth.of(group.status(leader()))).isEqualTo(RaftHealth.GOOD);
    cluster.elapse(Duration.ofSeconds(6));
    RaftHealth health = RaftHealth.of(group.status(leader()));
    assertThat(health.ready()).isTrue();
    assertThat(health.reason()).contains("carried out: 1, the oldest for 1 min", "raft effects");
    WaitingEffects.Entry mail = waiting(leader()).oldest().get(0);
    assertThat(mail.failures()).isEqualTo(attempts.size());
    assertThat(mail.lastFailure()).isEqualTo(IOException.class.getName());

    String follower = cluster.others(leader()).get(0);
    String ofOtherEpoch = "1" + mail.id();
    Outcome wrong = group.ask(follower, member -> member.giveUpEffect(ofOtherEpoch, TIMEOUT));
    assertThat(wrong).isInstanceOf(Outcome.Rejected.class);
    Outcome right = group.ask(follower, member -> member.giveUpEffect(mail.id(), TIMEOUT));
    assertThat(right).isInstanceOf(Outcome.Committed.class);
    attempts.clear();
    cluster.elapse(Duration.ofSeconds(15));
    assertThat(RaftHealth.of(group.status(leader()))).isEqualTo(RaftHealth.GOOD);
    group.restartAll();
    cluster.elapse(SECOND);
    assertThat(attempts).isEmpty();
  }

  @ParameterizedTest
  @CsvSource({"unanswered, 10000", "timer, 100000"})
  void a_full_table_stops_no_member_and_the_command_is_applied_once(String kind, int limit) {
    count("a", kind + " " + (limit - 1));
    var unused = propose("a", kind + " 3"); // its outcome is lost in the rollback
    cluster.elapse(SECOND);
    assertThat(count("b", kind + " 1")).isEqualTo(limit + 3);

    group.ask("b", member -> member.snapshot(TIMEOUT));
    cluster.elapse(SECOND);
    group.restartAll(); // b starts from its snapshot, and the others replay the log
    int expected = limit + 3;
    for (String name : cluster.names()) {
      assertThat(count(name, "careful 1")).isEqualTo(++expected);
    }
    cluster.elapse(SECOND);
    for (String name : cluster.names()) {
      assertThat(RaftHealth.of(group.status(name))).isEqualTo(RaftHealth.GOOD);
    }
    cluster.await(
        "the mails",
        TIMEOUT.plusSeconds(11),
        () -> Collections.frequency(attempts, "careful") == 3);
  }

  @ParameterizedTest
  @CsvSource({"unanswered, 10000", "timer, 100000"})
  void a_simulated_group_passes_the_limit_too_and_its_members_agree(String kind, int limit) {
    Cluster simulated = RaftTestKit.of(Mailer::new).start();
    simulated.call(simulated.awaitLeader(), (kind + " " + (limit - 1)).getBytes(UTF_8));
    simulated.propose(simulated.awaitLeader(), (kind + " 2").getBytes(UTF_8), TIMEOUT);
    simulated.elapse(SECOND);
    assertThat(simulated.call(simulated.awaitLeader(), "good 1".getBytes(UTF_8)))
        .asString(UTF_8)
        .isEqualTo(String.valueOf(limit + 2));
    simulated.awaitConverged();
  }

  @Test
  void a_state_machine_that_catches_the_refusal_keeps_its_limit() {
    count("a", "unanswered 10000");
    assertThat(count("a", "careful 1")).isEqualTo(10_000);
    group.restartAll();
    assertThat(count("a", "careful 1")).isEqualTo(10_000);
  }
}
