package io.pekkoraft.testkit.linearizability;

import org.apache.pekko.annotation.DoNotInherit;
import org.jspecify.annotations.Nullable;

/** A request to a key-value store; see {@link KeyValueSpecification}. */
@DoNotInherit
public sealed interface KeyValueRequest {
  String key();

  /** Sets the value. The reply is {@link KeyValueReply.Done}. */
  record Put(String key, String value) implements KeyValueRequest {}

  /** Reads the value. The reply is {@link KeyValueReply.Value}. */
  record Get(String key) implements KeyValueRequest {}

  /** Removes the value, if there is one. The reply is {@link KeyValueReply.Done}. */
  record Delete(String key) implements KeyValueRequest {}

  /** Appends to the present value. The reply is {@link KeyValueReply.Done}. */
  record Append(String key, String value) implements KeyValueRequest {}

  /**
   * Sets the value if the present value is the expected one. The reply is {@link
   * KeyValueReply.Done} or {@link KeyValueReply.Refused}.
   *
   * @param expected the expected value, or null if the key must have none
   */
  record CompareAndSet(String key, @Nullable String expected, String value)
      implements KeyValueRequest {}
}
