package io.pekkoraft.testkit.fault;

import io.pekkoraft.message.PeerMessage;
import java.lang.reflect.RecordComponent;

/** Copies a message with another term. Every message is a record with a component {@code term}. */
final class OtherTerm {
  private OtherTerm() {}

  static PeerMessage copy(PeerMessage message, long term) {
    RecordComponent[] components = message.getClass().getRecordComponents();
    Class<?>[] types = new Class<?>[components.length];
    Object[] values = new Object[components.length];
    try {
      for (int i = 0; i < components.length; i++) {
        RecordComponent component = components[i];
        types[i] = component.getType();
        values[i] =
            component.getName().equals("term") ? term : component.getAccessor().invoke(message);
      }
      return message.getClass().getConstructor(types).newInstance(values);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("cannot copy " + message + " with the term " + term, e);
    }
  }
}
