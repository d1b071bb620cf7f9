package io.pekkoraft.testkit.compatibility;

import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The serialized form of a type. It has no names of nested classes, because those are not stored
 * and may change.
 *
 * @param kind one of the constants, a kind that begins with {@link #ONE_OF}, or a class like {@code
 *     int}
 * @param parts the fields, constants or subtypes by their serialized names, or the {@link #KEY} and
 *     the {@link #ELEMENT} of a container
 * @param className the simple name of the class, or its full name if another class in the whole
 *     shape has that simple name already. It is empty in a recorded shape
 * @param omitsNull whether this is a field that is not written when it is null. It is false in a
 *     recorded shape
 */
record TypeShape(
    String kind, SortedMap<String, TypeShape> parts, String className, boolean omitsNull) {
  static final String OBJECT = "object";

  /** An object that cannot be read if it has an unknown field. */
  static final String STRICT_OBJECT = "strict object";

  static final String LIST = "list";
  static final String SET = "set";
  static final String ENUM = "enum";
  static final String CONSTANT = "constant";
  static final String ONE_OF = "one of by ";

  /** Stands for the type with the same {@code className} that contains this place. */
  static final String RECURSIVE = "recursive";

  static final String UNKNOWN = "unknown shape";
  static final String KEY = "key";
  static final String ELEMENT = "each";

  static TypeShape of(String kind) {
    return new TypeShape(kind, new TreeMap<>(), "", false);
  }

  boolean isObject() {
    return kind.equals(OBJECT) || kind.equals(STRICT_OBJECT);
  }

  boolean isCollection() {
    return kind.equals(LIST) || kind.equals(SET);
  }

  /** Returns whether this type, or one that it contains, has a field with the name. */
  boolean hasField(String name) {
    return (isObject() && parts.containsKey(name))
        || parts.values().stream().anyMatch(part -> part.hasField(name));
  }

  /** Returns whether the parts are alternatives: enum constants or subtypes. */
  boolean isChoice() {
    return kind.equals(ENUM) || kind.startsWith(ONE_OF);
  }
}
