package io.pekkoraft.values;

import io.pekkoraft.callback.UserCode;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Takes back what a serializer has done to a state. Jackson calls getters, and those may fill
 * caches anywhere in the state. Each member serializes its state at other moments, so such a change
 * would make it differ from the others, and from its own replay.
 *
 * <p>The checkpoint holds the variable fields of the objects that members compare, and the elements
 * of the JDK's mutable collections among them. It changes nothing while the state has its digest.
 */
public final class StateCheckpoint {
  private record Saved(Object owner, @Nullable Object[] parts) {}

  private final Object state;
  private final List<Saved> saved = new ArrayList<>();
  private final long digest;

  public StateCheckpoint(Object state) {
    this.state = state;
    // The application's own collections may throw. Their serializer then reports that.
    digest =
        UserCode.call(() -> ValueDigest.visiting(state, this::save), any -> ValueDigest.UNKNOWN);
  }

  private void save(Object part) {
    ValueClass kind = ValueClass.of(part);
    boolean isView = kind.isOpaque() && !Modifier.isPublic(part.getClass().getModifiers());
    if (kind.isOpaque() ? kind.isMutable() && !isView : !(part instanceof Record)) {
      saved.add(new Saved(part, partsOf(part)));
    }
  }

  public void rollBack() {
    if (digest == ValueDigest.UNKNOWN) {
      return;
    }
    List<Saved> changed = saved.stream().filter(StateCheckpoint::hasChanged).toList();
    if (!changed.isEmpty() && ValueDigest.of(state) != digest) {
      changed.forEach(StateCheckpoint::restore);
    }
  }

  private static @Nullable Object[] partsOf(Object owner) {
    ValueClass kind = ValueClass.of(owner);
    List<@Nullable Object> parts = new ArrayList<>();
    if (!kind.isOpaque()) {
      kind.fields().forEach(field -> parts.add(ValueClass.read(field, owner)));
    } else if (owner instanceof Map<?, ?> map) {
      map.forEach((key, value) -> {
        parts.add(key);
        parts.add(value);
      });
    } else {
      parts.addAll((Collection<?>) owner);
    }
    return parts.toArray();
  }

  @SuppressWarnings("ReferenceEquality")
  private static boolean hasChanged(Saved one) {
    @Nullable Object[] now = partsOf(one.owner());
    List<Field> fields = ValueClass.of(one.owner()).fields();
    boolean isSame = now.length == one.parts().length;
    for (int i = 0; isSame && i < now.length; i++) {
      Object part = now[i];
      boolean isBoxed = !fields.isEmpty() && fields.get(i).getType().isPrimitive();
      isSame = part == one.parts()[i] || (isBoxed && part != null && part.equals(one.parts()[i]));
    }
    return !isSame;
  }

  @SuppressWarnings("unchecked") // the elements come from this collection
  private static void restore(Saved one) {
    @Nullable Object[] parts = one.parts();
    ValueClass kind = ValueClass.of(one.owner());
    if (!kind.isOpaque()) {
      for (int i = 0; i < parts.length; i++) {
        set(kind.fields().get(i), one.owner(), parts[i]);
      }
    } else if (one.owner() instanceof Map<?, ?> map) {
      map.clear();
      for (int i = 0; i < parts.length; i += 2) {
        ((Map<@Nullable Object, @Nullable Object>) map).put(parts[i], parts[i + 1]);
      }
    } else {
      var elements = (Collection<@Nullable Object>) one.owner();
      elements.clear();
      elements.addAll(Arrays.asList(parts));
    }
  }

  private static void set(Field field, Object owner, @Nullable Object value) {
    try {
      if (!Modifier.isFinal(field.getModifiers())) {
        field.set(owner, value);
      }
    } catch (IllegalAccessException impossible) {
      throw new IllegalStateException(impossible);
    }
  }
}
