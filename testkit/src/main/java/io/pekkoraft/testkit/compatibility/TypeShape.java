package io.pekkoraft.testkit.compatibility;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The serialized form of a type. Shapes form a graph, which has each type once and may have cycles.
 * So two shapes are equal only if they are the same object, and {@link #isLike} compares them.
 */
final class TypeShape {
  static final String OBJECT = "object";

  /** An object that cannot be read if it has an unknown field. */
  static final String STRICT_OBJECT = "strict object";

  static final String LIST = "list";
  static final String SET = "set";
  static final String ENUM = "enum";
  static final String CONSTANT = "constant";
  static final String ONE_OF = "one of by ";

  /**
   * Stands for an object or a choice that contains this place. It ends a generic type that grows
   * with each level, and every cycle in the {@linkplain Format#FIRST first format}.
   */
  static final String RECURSIVE = "recursive";

  static final String UNKNOWN = "unknown shape";
  static final String KEY = "key";
  static final String ELEMENT = "each";

  /** The part of an object that stands for the map of its {@code @JsonAnyGetter}. */
  static final String OTHER_FIELDS = "(other fields)";

  private final String kind;
  private final String className;
  private final SortedMap<String, TypeShape> parts = new TreeMap<>();
  private final Set<String> omittedIfNull = new HashSet<>();
  private String whyUnseen = "";

  TypeShape(String kind, String className) {
    this.kind = kind;
    this.className = className;
  }

  static TypeShape of(String kind) {
    return new TypeShape(kind, "");
  }

  /** Returns one of the constants, a kind that begins with {@link #ONE_OF}, or a class. */
  String kind() {
    return kind;
  }

  /**
   * Returns the simple name of the class, or its full name if another class has that simple name
   * already. It is only for people, because it is not stored and may change.
   */
  String className() {
    return className;
  }

  /**
   * Returns the fields, constants or subtypes by their serialized names, or the {@link #KEY} and
   * the {@link #ELEMENT} of a container.
   */
  SortedMap<String, TypeShape> parts() {
    return parts;
  }

  /** Returns the fields that are not written when they are null. A recorded shape has none. */
  Set<String> omittedIfNull() {
    return omittedIfNull;
  }

  /** Returns why a value can contain more than this shape shows, or an empty string. */
  String whyUnseen() {
    return whyUnseen;
  }

  TypeShape unseen(String why) {
    whyUnseen = why;
    return this;
  }

  boolean isObject() {
    return kind.equals(OBJECT) || kind.equals(STRICT_OBJECT);
  }

  boolean isCollection() {
    return kind.equals(LIST) || kind.equals(SET);
  }

  /** Returns whether the parts are alternatives: enum constants or subtypes. */
  boolean isChoice() {
    return kind.equals(ENUM) || kind.startsWith(ONE_OF);
  }

  /** Returns whether this is a type of the application, and neither a container nor a scalar. */
  boolean isNamed() {
    return isObject() || isChoice();
  }

  /** Returns whether one of the two shapes is a {@link #RECURSIVE} that the other may be. */
  boolean isCutOffWith(TypeShape other) {
    return (kind.equals(RECURSIVE) && other.isNamed())
        || (isNamed() && other.kind.equals(RECURSIVE));
  }

  /** Returns the name by which the user knows a part of this shape, which has the given name. */
  String nameOf(String part, String ownName) {
    if (isNamed()) {
      return className + "." + part;
    }
    return part.equals(KEY) ? ownName + "." + part : ownName;
  }

  /** Returns whether this type, or one that it contains, has a field with the name. */
  boolean hasField(String name) {
    return withInnerShapes().stream().anyMatch(it -> it.isObject() && it.parts.containsKey(name));
  }

  /** Returns this shape and all that it contains, each of them once. */
  List<TypeShape> withInnerShapes() {
    List<TypeShape> all = new ArrayList<>(List.of(this));
    Set<TypeShape> seen = new HashSet<>(all);
    for (int i = 0; i < all.size(); i++) {
      all.get(i).parts.values().stream().filter(seen::add).forEach(all::add);
    }
    return all;
  }

  /** Returns whether both shapes have the same kinds and parts at every level. */
  boolean isLike(TypeShape other) {
    Deque<List<TypeShape>> open = new ArrayDeque<>(List.of(List.of(this, other)));
    Set<List<TypeShape>> seen = new HashSet<>();
    while (!open.isEmpty()) {
      List<TypeShape> pair = open.pop();
      TypeShape one = pair.getFirst();
      TypeShape two = pair.getLast();
      if (seen.add(pair) && !one.isCutOffWith(two)) {
        if (!one.kind.equals(two.kind) || !one.parts.keySet().equals(two.parts.keySet())) {
          return false;
        }
        one.parts.forEach((name, part) -> open.push(List.of(part, two.part(name))));
      }
    }
    return true;
  }

  private TypeShape part(String name) {
    return Objects.requireNonNull(parts.get(name));
  }
}
