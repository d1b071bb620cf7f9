package io.pekkoraft.values;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The values that an object's own variable fields had at one moment, transient ones included. */
final class SavedVariables {
  private final Object owner;
  private final List<Field> fields;
  private final @Nullable Object[] values;

  SavedVariables(Object owner) {
    this.owner = owner;
    fields = ValueClass.of(owner).fields();
    values = new Object[fields.size()];
    for (int i = 0; i < values.length; i++) {
      values[i] = ValueClass.read(fields.get(i), owner);
    }
  }

  boolean areUnchanged() {
    return IntStream.range(0, values.length).noneMatch(this::hasChanged);
  }

  void restore() {
    try {
      for (int i = 0; i < values.length; i++) {
        if (hasChanged(i)) {
          fields.get(i).set(owner, values[i]);
        }
      }
    } catch (IllegalAccessException impossible) {
      throw new IllegalStateException(impossible);
    }
  }

  @SuppressWarnings("ReferenceEquality")
  private boolean hasChanged(int index) {
    Field field = fields.get(index);
    if (Modifier.isFinal(field.getModifiers())) {
      return false;
    }
    Object value = ValueClass.read(field, owner);
    return field.getType().isPrimitive()
        ? !Objects.equals(value, values[index])
        : value != values[index];
  }
}
