package io.pekkoraft.replicated;

import io.pekkoraft.callback.UserCode;
import io.pekkoraft.machine.AgendaChange;
import io.pekkoraft.machine.ChangedByReaderException;
import io.pekkoraft.machine.ComparedByValue;
import io.pekkoraft.values.ValueClass;
import io.pekkoraft.values.ValueDigest;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The digests by which members compare the replies and the states of one replicated state.
 *
 * <p>A state counts by its difference from the empty state. A field that a later build adds has the
 * same value in both until a new version changes it, so it does not count before then. The name of
 * its class counts if the empty state has another class, because the cases of a sealed state may
 * have equal fields.
 */
final class ValueDigests implements ComparedByValue {
  private final Supplier<Object> state;
  private final SerializerWatch serializer;
  private final Class<?> stateClass;
  private final long empty;
  private final long emptyParts;
  private @Nullable Object reply;
  private long requests;

  /** What the digest of a reply in this entry has thrown. */
  private @Nullable Throwable failure;

  /**
   * @param state supplies the present state, which is the empty one now
   */
  ValueDigests(Supplier<Object> state, SerializerWatch serializer) {
    this.state = state;
    this.serializer = serializer;
    ValueDigest digest = new ValueDigest(ValueDigest.MAX_PARTS);
    stateClass = state.get().getClass();
    empty = digest.digestWithoutName(state.get());
    emptyParts = digest.parts();
  }

  void replied(Object value) {
    reply = value;
  }

  /**
   * Lets timers and effects count like a reply. Their values do not count, because a later build
   * may add a field to their classes.
   */
  void requested(List<AgendaChange> changes) {
    for (AgendaChange change : changes) {
      long digest =
          switch (change) {
            case AgendaChange.StartTimer start -> ofTimer(start.name(), start.after());
            case AgendaChange.StartTimerAt start ->
                -ofTimer(start.name(), Instant.EPOCH.until(start.time()));
            case AgendaChange.CancelTimer cancel -> cancel.name().hashCode();
            case AgendaChange.RequestEffect _ -> 0;
          };
      requests = 31 * requests + digest + 1;
    }
  }

  private static long ofTimer(String name, Duration time) {
    return (31L * name.hashCode() + time.toSeconds()) * 1_000_000_007 + time.toNanosPart();
  }

  /** Counts the reply of a shared entry's command now, because the next one may change it. */
  void endPart() {
    UserCode.run(() -> requests = 31 * digestSoFar(), thrown -> failure = thrown);
    reply = null;
  }

  private long digestSoFar() {
    return requests + (reply == null ? 0 : ofReply(reply));
  }

  @Override
  public long takeReplyDigest() {
    try {
      if (failure != null) {
        throw new IllegalStateException("a reply has no digest", failure);
      }
      return digestSoFar();
    } finally {
      forgetEntry();
    }
  }

  /** Also called after an entry has failed halfway, so that its parts count for no other entry. */
  void forgetEntry() {
    reply = null;
    requests = 0;
    failure = null;
  }

  private long ofReply(Object value) {
    boolean isState = stateClass.isInstance(value) && !ValueClass.of(value).isOpaque();
    return 1 + (isState ? ofState(value, ValueDigest.MAX_REPLY_PARTS) : ValueDigest.ofReply(value));
  }

  @Override
  public long stateDigest(long mostParts) {
    return ofState(state.get(), Math.min(mostParts, ValueDigest.MAX_PARTS));
  }

  @Override
  public @Nullable ChangedByReaderException takeChange() {
    return serializer.takeChange();
  }

  private long ofState(Object value, long mostParts) {
    long digest = new ValueDigest(mostParts + emptyParts).digestWithoutName(value);
    long name = value.getClass() == stateClass ? 0 : ValueDigest.ofClassName(value);
    return digest == ValueDigest.UNKNOWN ? digest : digest - empty + name;
  }
}
