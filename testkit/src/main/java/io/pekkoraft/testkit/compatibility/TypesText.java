package io.pekkoraft.testkit.compatibility;

import io.pekkoraft.testkit.compatibility.RecordingLines.DamagedException;
import io.pekkoraft.testkit.compatibility.StoredType.Role;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;

/**
 * Writes and reads the types of a recording. A type that occurs inside another one, or in two
 * roles, is written once under a label, to which the other places refer.
 */
final class TypesText {
  private static final String INDENT = "  ";
  private static final String SEE = "see ";
  private static final String STORED =
      "(command|effect|state|reply) (\\S+?)(?: since version (\\d{1,9}))?: (.+)";
  private static final String LABELLED = "type (\\S+): (.+)";

  private TypesText() {}

  static void write(List<String> lines, List<StoredType> types) {
    SortedMap<String, TypeShape> labelled = labelled(types);
    Map<TypeShape, String> labels = new HashMap<>();
    labelled.forEach((label, shape) -> labels.put(shape, label));
    for (StoredType type : types) {
      String since = type.role().hasHandler() ? " since version " + type.since() : "";
      lines.add("");
      write(lines, "", type.role().word() + " " + type.className() + since, type.shape(), labels);
    }
    labelled.forEach((label, shape) -> {
      lines.add("");
      define(lines, "", "type " + label, shape, labels);
    });
  }

  private static SortedMap<String, TypeShape> labelled(List<StoredType> types) {
    List<TypeShape> shared = new ArrayList<>();
    Set<TypeShape> roots = new HashSet<>();
    for (StoredType type : types) {
      if (!roots.add(type.shape())) {
        shared.add(type.shape());
      }
      type.shape().withInnerShapes().forEach(shape -> shared.addAll(shape.parts().values()));
    }
    SortedMap<String, TypeShape> labelled = new TreeMap<>();
    for (TypeShape shape : shared.stream().filter(TypeShape::isNamed).distinct().toList()) {
      String name = Incompatibility.plain(shape.className());
      String label = name;
      for (int n = 2; labelled.containsKey(label); n++) { // as for Page<A> and Page<B>
        label = name + "#" + n;
      }
      labelled.put(label, shape);
    }
    return labelled;
  }

  private static void write(
      List<String> lines,
      String indent,
      String name,
      TypeShape shape,
      Map<TypeShape, String> labels) {
    String label = labels.get(shape);
    if (label == null) {
      define(lines, indent, name, shape, labels);
    } else {
      lines.add(indent + name + ": " + SEE + label);
    }
  }

  private static void define(
      List<String> lines,
      String indent,
      String name,
      TypeShape shape,
      Map<TypeShape, String> labels) {
    lines.add(indent + name + ": " + shape.kind());
    shape.parts().forEach((part, inner) -> write(lines, indent + INDENT, part, inner, labels));
  }

  static List<StoredType> read(RecordingLines lines) {
    List<TypeShape> all = new ArrayList<>();
    List<StoredType> types = new ArrayList<>();
    while (lines.has(STORED)) {
      Matcher type = lines.take(STORED);
      types.add(
          new StoredType(
              Role.valueOf(type.group(1).toUpperCase(Locale.ROOT)),
              type.group(2),
              type.group(3) == null ? 1 : Integer.parseInt(type.group(3)),
              read(lines, TypeShape.of(type.group(4)), INDENT, all)));
    }
    Map<String, TypeShape> labelled = new HashMap<>();
    while (lines.has(LABELLED)) {
      Matcher type = lines.take(LABELLED);
      TypeShape shape = new TypeShape(type.group(2), type.group(1));
      labelled.put(SEE + type.group(1), read(lines, shape, INDENT, all));
    }
    all.forEach(shape -> shape.parts().replaceAll((_, part) -> resolved(part, labelled)));
    types.replaceAll(it ->
        new StoredType(it.role(), it.className(), it.since(), resolved(it.shape(), labelled)));
    return types;
  }

  private static TypeShape read(
      RecordingLines lines, TypeShape shape, String indent, List<TypeShape> all) {
    all.add(shape);
    String line = indent + "(\\S.*): (.+)";
    while (lines.has(line)) {
      Matcher part = lines.take(line);
      TypeShape inner = TypeShape.of(part.group(2));
      shape.parts().put(part.group(1), read(lines, inner, indent + INDENT, all));
    }
    return shape;
  }

  private static TypeShape resolved(TypeShape shape, Map<String, TypeShape> labelled) {
    TypeShape found = shape.kind().startsWith(SEE) ? labelled.get(shape.kind()) : shape;
    if (found == null) {
      throw new DamagedException("it lacks the type " + shape.kind().substring(SEE.length()));
    }
    return found;
  }
}
