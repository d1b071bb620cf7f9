package io.pekkoraft.testkit.purity;

import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * All that a variable, a field or an operand may hold.
 *
 * @param options each is an {@link Instance}, a constant of a class file, or a {@link Mark}
 * @param impurity the reason why the value differs between processes, or null if none is known
 */
record Value(Set<Object> options, @Nullable Impurity impurity) {
  enum Mark {
    NULL,
    UNKNOWN
  }

  static final Value NOTHING = new Value(Set.of(), null);
  static final Value UNKNOWN = of(Mark.UNKNOWN);

  static Value of(Object option) {
    return new Value(Set.of(option), null);
  }

  static Value anyOf(List<Value> values) {
    return values.stream().reduce(NOTHING, Value::or);
  }

  Value or(Value other) {
    if (options.containsAll(other.options)) {
      return dependingOn(other.impurity);
    }
    Set<Object> both = new LinkedHashSet<>(options);
    both.addAll(other.options);
    return new Value(Collections.unmodifiableSet(both), Impurity.either(impurity, other.impurity));
  }

  Value dependingOn(@Nullable Impurity cause) {
    return impurity != null || cause == null ? this : new Value(options, cause);
  }

  /** Returns an unknown value that was computed from this one. */
  Value derived() {
    return UNKNOWN.dependingOn(impurity);
  }

  <T> List<T> all(Class<T> kind) {
    return options.stream().filter(kind::isInstance).map(kind::cast).toList();
  }

  List<Instance> instances() {
    return all(Instance.class);
  }
}
