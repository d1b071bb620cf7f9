package io.pekkoraft.testkit.workload;

import io.pekkoraft.api.CommandContext;
import io.pekkoraft.api.StateMachine;
import io.pekkoraft.layout.SessionEntry;
import io.pekkoraft.layout.SessionRequest;
import io.pekkoraft.layout.SkippedEntry;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.machine.ProtocolState;
import io.pekkoraft.machine.Witness;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Applies commands to a state machine without a cluster. The time advances by one second between
 * two commands, and timers fire when they are due. The time of day begins with the year 1970. The
 * files of {@code Compatibility} hold results that depend on these times and indexes, so neither
 * may change.
 */
public final class StandaloneLog {
  private static final long SECOND = 1_000_000_000;
  private static final byte[] NOTHING = {};

  private StandaloneLog() {}

  /** Puts a version into force. */
  public static void useVersion(ProtocolState protocol, StateMachine machine, int version) {
    byte[] payload = SessionEntry.toPayload(new SessionRequest.RaiseVersion(version).toBytes(), 0);
    var unused =
        protocol.apply(
            LogEntry.following(0, 1, 1, LogEntry.Kind.SESSION, payload),
            Set.of(SkippedEntry.WHOLE),
            new Witness());
    machine.useVersion(version);
  }

  /**
   * @param number the number of commands before this one
   */
  public static byte[] apply(
      ProtocolState protocol, StateMachine machine, int number, byte[] command) {
    return apply(protocol, machine, number, command, _ -> {});
  }

  /**
   * @param fired gets the name of each timer that fires before the command, after its handler has
   *     run
   */
  public static byte[] apply(
      ProtocolState protocol,
      StateMachine machine,
      int number,
      byte[] command,
      Consumer<String> fired) {
    byte[] payload =
        SessionEntry.toPayload(new SessionRequest.Timed(command).toBytes(), (number + 1) * SECOND);
    LogEntry entry = LogEntry.following(0, index(number), 1, LogEntry.Kind.SESSION, payload);
    byte[][] result = new byte[1][];
    var unused =
        protocol.apply(
            entry,
            Set.of(),
            new Witness() {
              @Override
              public byte[] apply(CommandContext context, LogEntry same) {
                result[0] = machine.apply(context, command);
                return NOTHING;
              }

              @Override
              public void timer(CommandContext context, String name) {
                machine.timer(context, name);
                fired.accept(name);
              }
            });
    return result[0];
  }

  /** The indexes have gaps, as in a real log, where some entries are not commands. */
  private static long index(int number) {
    return 2L + number + number / 7;
  }
}
