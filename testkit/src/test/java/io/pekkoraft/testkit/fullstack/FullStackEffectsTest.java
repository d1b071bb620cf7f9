package io.pekkoraft.testkit.fullstack;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.CommandContext;
import io.pekkoraft.api.Effect;
import io.pekkoraft.api.StateMachine;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/** The leader runs the state machine's effects, and retries each until it succeeds. */
@ExtendWith(QuietLog.class)
@Tag("slow")
class FullStackEffectsTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  /** The mails sent by all members. */
  private final List<String> sent = new ArrayList<>();

  /**
   * The results of the next attempts to send a mail. When the list is empty, every attempt
   * succeeds.
   */
  private final List<CompletableFuture<Void>> answers = new ArrayList<>();

  /** Sends a mail for each command. */
  private final class Mailer implements StateMachine {
    @Override
    public byte[] apply(CommandContext context, byte[] command) {
      context.effect(command);
      return command;
    }

    @Override
    public CompletionStage<?> carryOut(Effect mail) {
      sent.add(mail.id() + " " + new String(mail.content(), UTF_8));
      return answers.isEmpty() ? CompletableFuture.completedFuture(null) : answers.remove(0);
    }

    @Override
    public byte[] apply(long index, byte[] command) {
      throw new UnsupportedOperationException();
    }

    @Override
    public void writeSnapshot(OutputStream out) {}

    @Override
    public void restore(InputStream in) {}
  }

  /**
   * Commits a command that sends a mail, and returns the mail's expected id and text. The id's
   * prefix encodes epoch 1 and term 1.
   */
  private static String commit(FullStackCluster cluster, String mail) {
    long index = cluster.commit(mail.getBytes(UTF_8), TIMEOUT).index();
    return "9e3779b97f4a7c16-" + index + "-0 " + mail;
  }

  @Test
  void the_leader_carries_out_each_effect_once_if_nothing_goes_wrong() {
    FullStackCluster cluster = FullStackCluster.of(3, 71, Mailer::new);
    cluster.awaitLeader();
    String first = commit(cluster, "a");
    String second = commit(cluster, "b");
    cluster.elapse(Duration.ofSeconds(20));
    assertThat(sent).containsExactly(first, second);
    cluster.machine(cluster.awaitLeader()).losePower();
    cluster.awaitLeader();
    cluster.elapse(Duration.ofSeconds(5));
    assertThat(sent).hasSize(2);
  }

  @Test
  void a_failed_effect_is_retried() {
    FullStackCluster cluster = FullStackCluster.of(3, 72, Mailer::new);
    cluster.awaitLeader();
    answers.add(CompletableFuture.failedFuture(new IllegalStateException("no mail today")));
    answers.add(CompletableFuture.failedFuture(new IllegalStateException("no mail today")));
    String mail = commit(cluster, "a");
    cluster.elapse(Duration.ofSeconds(20));
    assertThat(sent).containsExactly(mail, mail, mail);
  }

  @Test
  void the_next_leader_repeats_an_effect_whose_completion_is_not_in_the_log() {
    FullStackCluster cluster = FullStackCluster.of(3, 73, Mailer::new);
    String old = cluster.awaitLeader();
    answers.add(new CompletableFuture<>()); // the first attempt never completes
    String mail = commit(cluster, "a");
    cluster.await("the first attempt has begun", TIMEOUT, () -> !sent.isEmpty());
    cluster.elapse(Duration.ofSeconds(5));
    assertThat(sent).containsExactly(mail);
    cluster.machine(old).losePower();
    cluster.await("the mail is sent again", TIMEOUT, () -> sent.size() == 2);
    cluster.start(old);
    cluster.elapse(Duration.ofSeconds(20));
    assertThat(sent).containsExactly(mail, mail);
  }
}
