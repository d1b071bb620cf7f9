package io.pekkoraft.bench;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.dataformat.cbor.databind.CBORMapper;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.bench.Deposits.Accounts;
import io.pekkoraft.bench.Deposits.Deposit;
import io.pekkoraft.bench.Deposits.Receipt;
import io.pekkoraft.bench.LoadProcess.Driver;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.replicated.ReplicatedRef;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The two sides of each {@link CoreComparison}. Each has three members, and writes at its leader.
 */
final class ComparedGroups {
  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  private ComparedGroups() {}

  static Driver bytes(Path directory, String settings) throws IOException {
    List<RaftGroup> members =
        start(directory, settings, raft -> raft.start("counter", new Counter(false)));
    return load -> {
      RaftGroup leader = members.get(EmbeddedSystems.leaderOf(members.getFirst()));
      byte[] command = payloadOf(load);
      return CallbackLoop.run(
          () -> leader.propose(command, TIMEOUT).thenApply(Outcome.Committed.class::cast), load);
    };
  }

  static Driver bytesOfJGroups(Path directory) throws Exception {
    JGroupsRaft group =
        new JGroupsRaft(
            directory,
            () -> {
              AtomicLong count = new AtomicLong();
              return (_, _, _, _) ->
                  ByteBuffer.allocate(Long.BYTES).putLong(count.incrementAndGet()).array();
            });
    return load -> {
      var leader = group.leader();
      byte[] command = payloadOf(load);
      return CallbackLoop.run(() -> leader.apply(command), load);
    };
  }

  static Driver records(Path directory, String settings) throws IOException {
    List<ReplicatedRef<Accounts>> members =
        start(directory, Deposits.SETTINGS + settings, raft -> raft.start(new Deposits()));
    return load -> {
      var leader = members.get(EmbeddedSystems.leaderOf(members.getFirst().member()));
      Supplier<Deposit> deposits = Deposits.of(load);
      return CallbackLoop.run(() -> leader.ask(deposits.get()), load);
    };
  }

  static Driver recordsOfJGroups(Path directory) throws Exception {
    ObjectMapper cbor = new CBORMapper();
    JGroupsRaft group =
        new JGroupsRaft(
            directory,
            () -> {
              Accounts accounts = new Accounts(new HashMap<>());
              return (command, offset, length, wantsResult) -> {
                Receipt receipt =
                    accounts.take(cbor.readValue(command, offset, length, Deposit.class));
                return wantsResult ? cbor.writeValueAsBytes(receipt) : new byte[0];
              };
            });
    return load -> {
      var leader = group.leader();
      Supplier<Deposit> deposits = Deposits.of(load);
      return CallbackLoop.run(
          () ->
              leader
                  .apply(unchecked(() -> cbor.writeValueAsBytes(deposits.get())))
                  .thenApply(reply -> unchecked(() -> cbor.readValue(reply, Receipt.class))),
          load);
    };
  }

  private static <T> List<T> start(Path directory, String settings, Function<PekkoRaft, T> member)
      throws IOException {
    return new EmbeddedSystems(directory, settings)
        .members().stream().map(PekkoRaft::get).map(member).toList();
  }

  private static byte[] payloadOf(Load load) {
    byte[] payload = new byte[load.payloadBytes()];
    new Random(1).nextBytes(payload);
    return payload;
  }

  private interface Coding<T> {
    T run() throws IOException;
  }

  private static <T> T unchecked(Coding<T> coding) {
    try {
      return coding.run();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
