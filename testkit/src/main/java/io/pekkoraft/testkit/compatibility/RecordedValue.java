package io.pekkoraft.testkit.compatibility;

import java.util.Base64;

/** A serialized command, reply, state or effect. {@link ValueLines} shows it to people. */
record RecordedValue(String base64) {
  static final RecordedValue NONE = new RecordedValue("");

  static RecordedValue of(byte[] bytes) {
    return new RecordedValue(Base64.getEncoder().encodeToString(bytes));
  }

  byte[] bytes() {
    return Base64.getDecoder().decode(base64);
  }
}
