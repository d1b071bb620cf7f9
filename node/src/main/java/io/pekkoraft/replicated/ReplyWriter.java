package io.pekkoraft.replicated;

import io.pekkoraft.callback.ApplicationErrors;
import io.pekkoraft.log.Printable;
import io.pekkoraft.replicated.SerializedValues.UnserializableException;
import io.pekkoraft.replicated.StateWatch.Verdict;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes the replies and refusals of a replicated state's handlers, and reports the mistakes of the
 * application that they show.
 */
final class ReplyWriter {
  private static final Logger LOG = LoggerFactory.getLogger(Replicated.class);
  static final byte[] NO_REASON = {};

  private final String name;
  private final SerializedValues values;
  private final ClassLoader loader;

  ReplyWriter(String name, SerializedValues values, ClassLoader loader) {
    this.name = name;
    this.values = values;
    this.loader = loader;
  }

  byte[] reply(Object reply) {
    try {
      return ReplyLayout.replied(values.writeUnchanged("the reply", reply));
    } catch (UnserializableException e) {
      LOG.warn("'{}': {}", name, Printable.of(e.getMessage()));
      ApplicationErrors.report("a reply cannot be serialized", e);
      String why = String.valueOf(e.getMessage());
      return e.isChange()
          ? ReplyLayout.withheld(why, ReplyLayout.replied(values.write("the reply", reply)))
          : ReplyLayout.noReply(why);
    }
  }

  /**
   * Writes a handler's refusal, which says "not done" only if the state is seen to be unchanged. A
   * change in place is not undone, because that would need a copy of the state before each command.
   */
  byte[] refusal(Object command, Verdict verdict, String why, byte[] reason) {
    return switch (verdict) {
      case UNCHANGED -> ReplyLayout.refusedByHandler(true, why, reason);
      case UNKNOWN ->
          ReplyLayout.refusedByHandler(
              false,
              "the state is too large to verify at this rate that it is unchanged, and " + why,
              reason);
      case FILLED ->
          ReplyLayout.refusedByHandler(
              false, "a field of the state, perhaps a cache, was filled before " + why, reason);
      case CHANGED -> {
        String mistake =
            ("the handler of %s changed the state in place and then gave up, so the command is"
                    + " partly done. Check a command before the first change")
                .formatted(command.getClass().getName());
        LOG.warn("'{}': {}", name, mistake);
        ApplicationErrors.report("a command is partly done", new IllegalStateException(mistake));
        yield ReplyLayout.refusedByHandler(
            false, "the state was changed in place before " + why, NO_REASON);
      }
    };
  }

  byte[] reason(Object reason) {
    byte[] reply = reply(reason);
    return ReplyLayout.isReplied(reply) ? ReplyLayout.value(reply) : NO_REASON;
  }

  void report(Object message, Exception thrown) {
    String type = message.getClass().getName();
    if (ThrownRefusals.isDeliberate(thrown, loader)) {
      LOG.debug("'{}': the handler of {} refused it", name, type, thrown);
    } else {
      LOG.warn("'{}': the handler of {} failed", name, type, thrown);
      ApplicationErrors.report("the handler of " + type + " threw", thrown);
    }
  }
}
