package io.pekkoraft.simulated;

import static io.pekkoraft.simulated.ThreeMembers.GROUP;
import static io.pekkoraft.simulated.ThreeMembers.TIMEOUT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.CommandContext;
import io.pekkoraft.api.Effect;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftClient;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.api.ReadOutcome;
import io.pekkoraft.api.StateMachine;
import io.pekkoraft.cluster.DistantGroup;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The callers and the state machine of this test overwrite every array that they have held. */
@Tag("slow")
final class OwnArraysTest {
  private final List<String> effects = new ArrayList<>();

  /** Appends each command to a text, and echoes it. A query gets the text itself, or an echo. */
  private final class Scribbler implements StateMachine {
    private final byte[] result = new byte[1];
    private byte[] text = {};

    @Override
    public byte[] apply(long index, byte[] command) {
      throw new UnsupportedOperationException();
    }

    @Override
    public byte[] apply(CommandContext context, byte[] command) {
      text = Arrays.copyOf(text, text.length + 1);
      text[text.length - 1] = command[0];
      result[0] = command[0];
      if (text.length == 1) {
        context.effect(command);
      }
      taken(command);
      return result;
    }

    @Override
    public byte[] query(byte[] query) {
      return query.length == 0 ? text : taken(query).getBytes(UTF_8);
    }

    @Override
    public CompletionStage<?> carryOut(Effect effect) {
      effects.add(taken(effect.content()));
      return effects.size() == 1
          ? CompletableFuture.failedFuture(new IOException("try again"))
          : CompletableFuture.completedFuture(true);
    }

    @Override
    public void writeSnapshot(OutputStream out) throws IOException {
      out.write(text);
    }

    @Override
    public void restore(InputStream in) throws IOException {
      text = in.readAllBytes();
    }
  }

  /** Returns the bytes as text, and overwrites them. */
  private static String taken(byte[] bytes) {
    String text = new String(bytes, UTF_8);
    Arrays.fill(bytes, (byte) '?');
    return text;
  }

  private static <T> CompletionStage<T> send(
      String text, Function<byte[], CompletionStage<T>> request) {
    byte[] bytes = text.getBytes(UTF_8);
    CompletionStage<T> outcome = request.apply(bytes);
    taken(bytes);
    return outcome;
  }

  private static CompletionStage<String> read(RaftClient client, String query) {
    return send(query, bytes -> client.read(bytes, ReadConsistency.linearizable(), TIMEOUT))
        .thenApply(outcome -> taken(((ReadOutcome.Answered) outcome).answer()));
  }

  @Test
  void no_array_that_crosses_the_api_is_shared_with_the_library() {
    var kit = ApplicationTestKit.of(system -> PekkoRaft.get(system).start(GROUP, new Scribbler()));
    try (ThreeMembers group = new ThreeMembers(kit)) {
      var cluster = group.cluster;
      String leader =
          cluster.names().stream()
              .filter(at -> group.member(at).leadership() != null)
              .findAny()
              .orElseThrow();
      String away = cluster.others(leader).get(0);
      cluster.crash(away);
      var member = group.member(leader);
      long term = Objects.requireNonNull(member.leadership()).term();
      var remote =
          cluster.on(leader, system -> DistantGroup.at(system, GROUP, system.address().toString()));
      List<Function<byte[], CompletionStage<Outcome>>> ways =
          List.of(
              bytes -> member.propose(bytes, TIMEOUT),
              bytes -> member.proposeInTerm(term, bytes, TIMEOUT),
              bytes -> member.session(TIMEOUT).propose(bytes, TIMEOUT),
              bytes -> member.proposeOnce("near", TIMEOUT, bytes, TIMEOUT),
              bytes -> remote.propose(bytes, TIMEOUT),
              bytes -> remote.withoutSession().propose(bytes, TIMEOUT),
              bytes -> remote.session(TIMEOUT).propose(bytes, TIMEOUT),
              bytes -> remote.proposeOnce("far", TIMEOUT, bytes, TIMEOUT));
      List<Outcome> outcomes = new ArrayList<>();
      for (int i = 0; i < ways.size(); i++) {
        int way = i;
        outcomes.add(group.ask(leader, unused -> send(String.valueOf(way), ways.get(way))));
      }
      assertThat(outcomes)
          .map(outcome -> taken(((Outcome.Committed) outcome).result()))
          .containsExactly("0", "1", "2", "3", "4", "5", "6", "7");
      for (RaftClient client : List.of(member, remote)) {
        assertThat(group.<String>ask(leader, unused -> read(client, "echo"))).isEqualTo("echo");
        assertThat(group.<String>ask(leader, unused -> read(client, ""))).isEqualTo("01234567");
      }

      cluster.start(away);
      group.ask(away, at -> at.whenReady());
      assertThat(group.<String>ask(away, at -> read(at, ""))).isEqualTo("01234567");
      cluster.await("the effect's second attempt", TIMEOUT, () -> effects.size() > 1);
      assertThat(effects).containsOnly("0");
    }
  }
}
