package io.pekkoraft.testkit.compatibility;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/** Describes how one state that Jackson has written differs from the previous one. */
final class TreeChanges {
  private final List<String> lines = new ArrayList<>();

  private TreeChanges() {}

  static List<String> between(JsonNode before, JsonNode now) {
    TreeChanges changes = new TreeChanges();
    changes.compare("", before, now);
    return changes.lines;
  }

  private void compare(String path, JsonNode before, JsonNode now) {
    if (before.equals(now)) {
      return;
    }
    if (before.isObject() && now.isObject()) {
      Set<String> names = new TreeSet<>();
      before.fieldNames().forEachRemaining(names::add);
      now.fieldNames().forEachRemaining(names::add);
      for (String name : names) {
        compare(path.isEmpty() ? name : path + "." + name, before.path(name), now.path(name));
      }
    } else if (before.isArray() && now.isArray()) {
      compareElements(path, before, now);
    } else if (now.isMissingNode()) {
      lines.add(path + " is removed");
    } else if (before.isTextual() && now.isTextual()) {
      lines.add(path + " = " + ValueLines.excerpt(now.toString(), before.toString()));
    } else {
      lines.add(path + " = " + now);
    }
  }

  /** Leaves out the elements that have only moved, as all do when the first one is taken. */
  private void compareElements(String path, JsonNode before, JsonNode now) {
    List<Integer> lost = onlyIn(before, now);
    List<Integer> gained = onlyIn(now, before);
    if (lost.isEmpty() && gained.isEmpty()) {
      lines.add(path + " has another order");
    } else if (lost.equals(gained)) {
      gained.forEach(i -> compare(path + "[" + i + "]", before.get(i), now.get(i)));
    } else {
      lost.forEach(i -> lines.add(path + " loses " + ValueLines.excerpt(before.get(i).toString())));
      gained.forEach(i -> lines.add(path + " gains " + now.get(i) + " at " + i));
    }
  }

  /** Returns the positions of the elements for which the other array has no equal. */
  private static List<Integer> onlyIn(JsonNode array, JsonNode other) {
    Map<JsonNode, Integer> unmatched = new HashMap<>();
    List<Integer> moved = new ArrayList<>();
    for (int i = 0; i < Math.max(array.size(), other.size()); i++) {
      if (!array.path(i).equals(other.path(i))) {
        unmatched.merge(other.path(i), 1, Integer::sum);
        if (i < array.size()) {
          moved.add(i);
        }
      }
    }
    List<Integer> positions = new ArrayList<>();
    for (int i : moved) {
      if (unmatched.merge(array.get(i), -1, Integer::sum) < 0) {
        positions.add(i);
      }
    }
    return positions;
  }
}
