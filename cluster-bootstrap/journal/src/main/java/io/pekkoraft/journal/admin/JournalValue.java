package io.pekkoraft.journal.admin;

import io.pekkoraft.annotation.StableApi;
import io.pekkoraft.journal.operator.FieldTree;
import java.util.Map;
import org.apache.pekko.annotation.DoNotInherit;
import org.jspecify.annotations.Nullable;

/** An immutable result of {@link JournalAdmin}. Later releases may add fields. */
@StableApi
@DoNotInherit
public abstract class JournalValue {
  final FieldTree tree;

  JournalValue(FieldTree tree) {
    this.tree = tree;
  }

  /**
   * Returns the value as maps, lists, strings, longs and booleans, ready to be written as JSON.
   * Empty fields are left out. Times are in ISO 8601, and durations in milliseconds.
   */
  public final Map<String, Object> fields() {
    return tree.fields();
  }

  @Override
  public final boolean equals(@Nullable Object other) {
    return other instanceof JournalValue value && tree.equals(value.tree);
  }

  @Override
  public final int hashCode() {
    return tree.hashCode();
  }

  @Override
  public final String toString() {
    return getClass().getSimpleName() + fields();
  }
}
