package io.pekkoraft.testkit.linearizability;

import org.apache.pekko.annotation.DoNotInherit;
import org.jspecify.annotations.Nullable;

/** A response of a key-value store; see {@link KeyValueSpecification}. */
@DoNotInherit
public sealed interface KeyValueReply {

  /** The write was done. */
  record Done() implements KeyValueReply {}

  /** A compare-and-set did not find the expected value, and has changed nothing. */
  record Refused() implements KeyValueReply {}

  /**
   * The result of a read.
   *
   * @param value the value, or null if the key has none
   */
  record Value(@Nullable String value) implements KeyValueReply {}
}
