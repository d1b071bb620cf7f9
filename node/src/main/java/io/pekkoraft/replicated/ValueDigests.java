package io.pekkoraft.replicated;

import io.pekkoraft.machine.ChangedByReaderException;
import io.pekkoraft.machine.ComparedByValue;
import io.pekkoraft.values.ValueClass;
import io.pekkoraft.values.ValueDigest;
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

  @Override
  public long takeReplyDigest() {
    Object value = reply;
    reply = null;
    if (value == null) {
      return 0;
    }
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
