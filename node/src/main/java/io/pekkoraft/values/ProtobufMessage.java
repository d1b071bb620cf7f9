package io.pekkoraft.values;

import org.jspecify.annotations.Nullable;

/** A message of Protocol Buffers. That library is optional or shaded, so this uses reflection. */
record ProtobufMessage(Object message) {
  private static final ClassValue<Boolean> IS_MESSAGE =
      new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
          Class<?> parent = type.getSuperclass();
          return type.getName().matches(".*protobuf.*\\.AbstractMessageLite")
              || (parent != null && get(parent));
        }
      };

  /** Returns null if the value is no message. */
  static @Nullable ProtobufMessage of(Object value) {
    return IS_MESSAGE.get(value.getClass()) ? new ProtobufMessage(value) : null;
  }

  int size() {
    return (Integer) call("getSerializedSize");
  }

  byte[] bytes() {
    return (byte[]) call("toByteArray");
  }

  private Object call(String method) {
    try {
      return message.getClass().getMethod(method).invoke(message);
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("cannot serialize a " + message.getClass().getName(), e);
    }
  }
}
