package io.pekkoraft.testkit.engine;

import io.pekkoraft.log.LogEntry;
import io.pekkoraft.message.NodeCommand;
import io.pekkoraft.message.NodeCommand.Envelope;
import io.pekkoraft.message.PeerMessage;
import io.pekkoraft.testkit.picture.MessageDescriptions;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the most recent events of a run, for failure reports. An event is formatted as a line of
 * text only when it is read. This class also keeps a hash of all events, which is equal for two
 * runs with the same seed.
 */
final class Trace {
  private record Line(long timeNanos, @Nullable SimulatedMember node, Object what) {}

  private final @Nullable Line[] ring;
  private final BiFunction<LogEntry.Kind, byte[], String> commands;
  private long count;
  private long hash;

  /**
   * @param commands a function that describes the command in an entry's payload. It returns an
   *     empty string if the payload has no command
   */
  Trace(int lines, BiFunction<LogEntry.Kind, byte[], String> commands) {
    ring = new Line[lines];
    this.commands = commands;
  }

  void add(long timeNanos, @Nullable SimulatedMember node, Object what) {
    ring[(int) (count++ % ring.length)] = new Line(timeNanos, node, what);
  }

  /** Mixes a value from the run, such as a time or a term, into the hash. */
  void mix(long value) {
    hash = Long.rotateLeft(hash ^ (value * 0x9E3779B97F4A7C15L), 29) * 0xBF58476D1CE4E5B9L;
  }

  /** Mixes an event and the member's resulting state into the hash. */
  void mix(long nowNanos, SimulatedMember node, Object what) {
    mix(nowNanos);
    long kind = what instanceof Envelope envelope ? envelope.message().term() : 1;
    // The name of a lambda's class depends on the JVM, and on what it has loaded before.
    Class<?> type = what.getClass().isHidden() ? what.getClass().getNestHost() : what.getClass();
    mix(node.index() * 31L + type.getName().hashCode() * kind);
    if (node.isRunning()) {
      mix(node.state().term() * 31 + node.state().commitIndex());
      mix(node.state().log().lastHash() + node.kind().name().hashCode());
    }
  }

  long hash() {
    return hash;
  }

  /** Returns the most recent lines, oldest first. */
  List<String> lines() {
    List<String> lines = new ArrayList<>();
    for (long i = Math.max(0, count - ring.length); i < count; i++) {
      Line line = ring[(int) (i % ring.length)];
      if (line != null) {
        lines.add(format(line));
      }
    }
    return lines;
  }

  private String format(Line line) {
    String node = line.node() == null ? "-" : line.node().id().value();
    return String.format(
        Locale.ROOT, "%12.6f ms  %s  %s", line.timeNanos() / 1e6, node, describe(line.what()));
  }

  private String describe(Object what) {
    if (what instanceof Envelope envelope) {
      PeerMessage message = envelope.message();
      return "<- " + envelope.header().from() + "  " + message + inWords(commandsOf(message));
    }
    if (what instanceof NodeCommand.Proposals proposals && proposals.isDrawn()) {
      return what
          + inWords(
              proposals.requests().stream()
                  .map(request -> commands.apply(request.kind(), request.command())));
    }
    if (what instanceof NodeCommand.Recovered recovered) {
      return "Recovered[" + recovered.log().batches().size() + " batches]";
    }
    return what.toString();
  }

  private Stream<String> commandsOf(PeerMessage message) {
    if (message instanceof PeerMessage.AppendEntries append) {
      return append.slice().entries().stream()
          .map(entry -> commands.apply(entry.kind(), MessageDescriptions.requestOf(entry)));
    }
    return message instanceof PeerMessage.ForwardProposal forward
        ? forward.requests().stream()
            .map(request -> commands.apply(request.kind(), request.command().array()))
        : Stream.empty();
  }

  private static String inWords(Stream<String> described) {
    String all = described.filter(text -> !text.isEmpty()).collect(Collectors.joining(", "));
    return all.isEmpty() ? "" : "  commands: " + all;
  }
}
