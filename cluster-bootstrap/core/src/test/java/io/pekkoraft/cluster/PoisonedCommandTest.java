package io.pekkoraft.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.api.StateMachine;
import io.pekkoraft.api.StoppedApplying;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests a command that makes the state machine throw. The members run in real actor systems. */
@Tag("slow")
class PoisonedCommandTest {
  @TempDir Path temp;

  /** A faulty counter that throws on two commands, after it has changed its state. */
  private static final class ThrowingCounter implements StateMachine {
    private final Counter counter = new Counter();

    @Override
    public byte[] apply(long index, byte[] command) {
      byte[] result = counter.apply(index, command);
      if (new String(command, UTF_8).equals("thirteen")) {
        throw new IllegalStateException("no code for thirteen");
      }
      if (new String(command, UTF_8).equals("long name")) {
        try {
          Files.size(Path.of("x".repeat(5_000)));
        } catch (IOException refused) {
          throw new UncheckedIOException(refused);
        }
      }
      return result;
    }

    @Override
    public void writeSnapshot(OutputStream out) throws IOException {
      counter.writeSnapshot(out);
    }

    @Override
    public void restore(InputStream in) throws IOException {
      counter.restore(in);
    }
  }

  private final Map<String, RaftMember> members = new HashMap<>();

  private void start(
      Systems systems, String id, CompletableFuture<OperatorException> toldOfFailure) {
    members.put(
        id,
        PekkoRaft.get(systems.start(id, ""))
            .start(
                RaftGroupSetup.of("counter", new ThrowingCounter())
                    .onFailure(toldOfFailure::complete)));
  }

  private RaftMember member(String id) {
    return Objects.requireNonNull(members.get(id));
  }

  private RaftStatus status(String id) {
    return member(id).status().toCompletableFuture().join();
  }

  private void awaitAllStopped() {
    Systems.await(
        "all members have stopped applying, and there is a leader",
        () ->
            members.keySet().stream().allMatch(id -> status(id).stopped() != null)
                && members.keySet().stream()
                    .anyMatch(id -> status(id).role() == RaftStatus.Role.LEADER));
  }

  @Test
  void the_listener_is_told_of_a_command_that_fails_with_an_io_error() throws IOException {
    try (Systems systems = new Systems(temp, "a")) {
      CompletableFuture<OperatorException> told = new CompletableFuture<>();
      start(systems, "a", told);
      assertThat(Systems.count(member("a"), "one")).isEqualTo(1);
      member("a").propose("long name".getBytes(UTF_8), Duration.ofSeconds(20));

      OperatorException failure = told.orTimeout(20, TimeUnit.SECONDS).join();
      assertThat(failure.getMessage())
          .contains("FileSystemException", "poisoned-command.md")
          .doesNotContain("do not skip");
      assertThat(failure.takesPart()).isTrue();
    }
  }

  @Test
  void the_group_still_elects_leaders_and_resumes_applying_once_the_command_is_skipped()
      throws IOException {
    try (Systems systems = new Systems(temp, "a", "b", "c")) {
      CompletableFuture<OperatorException> told = new CompletableFuture<>();
      for (String id : new String[] {"a", "b", "c"}) {
        start(systems, id, told);
      }
      assertThat(Systems.count(member("a"), "one")).isEqualTo(1);
      member("a").propose("thirteen".getBytes(UTF_8), Duration.ofSeconds(20));
      awaitAllStopped();
      OperatorException failure = told.orTimeout(60, TimeUnit.SECONDS).join();
      assertThat(failure).hasMessageContaining("no code for thirteen");
      assertThat(failure.takesPart()).isTrue();

      systems.kill("a");
      start(systems, "a", new CompletableFuture<>());
      awaitAllStopped();

      StoppedApplying stopped = status("a").stopped();
      Systems.await(
          "the poisoned command is skipped",
          () ->
              stopped != null
                  && member("a")
                          .skip(stopped.index(), stopped.chainHash(), Duration.ofSeconds(5))
                          .toCompletableFuture()
                          .join()
                      instanceof Outcome.Committed);
      systems.kill("b");
      start(systems, "b", new CompletableFuture<>());
      for (RaftMember member : members.values()) {
        assertThat(Systems.count(member, "two")).isEqualTo(2);
      }
      Systems.await(
          "all members apply commands again",
          () -> members.keySet().stream().allMatch(id -> status(id).stopped() == null));
    }
  }
}
