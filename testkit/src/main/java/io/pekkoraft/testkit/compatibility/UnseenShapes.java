package io.pekkoraft.testkit.compatibility;

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/** Finds the classes and fields whose values can contain more than their shapes show. */
final class UnseenShapes {
  private final SortedMap<String, Incompatibility> byName = new TreeMap<>();
  private final Set<TypeShape> visited = new HashSet<>();

  UnseenShapes(List<StoredType> types) {
    types.forEach(type -> visit(type.shape(), type.simpleName()));
  }

  /** Returns the findings by the names with which the user accepts them. */
  SortedMap<String, Incompatibility> byName() {
    return byName;
  }

  private void visit(TypeShape shape, String place) {
    if (!shape.whyUnseen().isEmpty()) {
      add(shape.className().isEmpty() ? place : shape.className(), shape.whyUnseen());
    }
    if (visited.add(shape)) {
      shape.parts().forEach((part, inner) -> visit(inner, shape.nameOf(part, place)));
    }
  }

  void add(String name, String why) {
    byName.putIfAbsent(
        Incompatibility.plain(name),
        Incompatibility.of(
                "The check cannot see what %s can contain, because %s.".formatted(name, why),
                "A new field, constant or subtype there would pass this test, and could stop old"
                    + " members in a rolling upgrade.",
                "Declare a record, an enum or a sealed type with @JsonTypeInfo, and leave it to"
                    + " Jackson.")
            .safeIf("you check each change of it yourself", name));
  }
}
