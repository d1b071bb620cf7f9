package io.pekkoraft.testkit.purity;

import java.lang.constant.DirectMethodHandleDesc;
import java.lang.reflect.Modifier;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Stands for all objects that one instruction creates, or for a part of a handler's input. */
final class Instance {
  /**
   * The code of a lambda. Its captured values are the instance's fields, under their positions.
   *
   * @param method the name of the method that it implements
   */
  record Lambda(String method, DirectMethodHandleDesc body, int captures) {}

  /** The values by their {@code Field}, or by another key that the {@link Heap} chooses. */
  final Map<Object, Value> fields = new LinkedHashMap<>();

  final @Nullable Class<?> type;

  /** Whether {@link #type} is the object's own class, and not only a supertype. */
  final boolean isExact;

  /** The state, command or context that this object is a part of. */
  @Nullable Instance input;

  /** Whether a field of the state itself holds this object, and not one of an element. */
  boolean isFieldOfState;

  /** The object itself, if it existed before the analysis, as a definition does. */
  @Nullable Object real;

  @Nullable Lambda lambda;

  /** The name of the library's method that has returned this object. */
  String madeBy = "";

  /** The reason why the order of the elements differs between processes. */
  @Nullable Impurity order;

  /** The unordered set over which a loop was running when this object was created. */
  @Nullable Impurity createdInLoop;

  /** Whether the order is a part of the value, as in a list. */
  boolean isSequence;

  /** Whether the elements are sorted in place, which makes their former order irrelevant. */
  boolean isSorted;

  /** Whether this is a stream that was filtered by equality, and may have only one element. */
  boolean isLookup;

  Instance(@Nullable Class<?> type, boolean isExact) {
    this.type = type;
    this.isExact = isExact;
  }

  boolean mayBe(Class<?> other) {
    return type == null || other.isAssignableFrom(type) || (!isExact && !isFinal(type));
  }

  private static boolean isFinal(Class<?> type) {
    return Modifier.isFinal(type.getModifiers());
  }

  @Nullable Impurity disorder() {
    return isSorted ? null : order;
  }
}
