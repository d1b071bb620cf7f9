package io.pekkoraft.values;

import java.util.Collection;
import java.util.stream.Collectors;

/**
 * A serializer reads a value back changed. The message names fields, classes and remedies, but no
 * content.
 */
public final class ChangedValueException extends IllegalArgumentException {
  private static final long serialVersionUID = 1;
  private static final int DIFFERENCES_SHOWN = 3;

  public ChangedValueException(Class<?> type, Collection<String> differences) {
    super(
        "%s would be changed by its serializer: %s"
            .formatted(
                type.getName(),
                differences.stream().limit(DIFFERENCES_SHOWN).collect(Collectors.joining(". "))));
  }
}
