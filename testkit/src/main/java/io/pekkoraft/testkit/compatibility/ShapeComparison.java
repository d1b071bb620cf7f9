package io.pekkoraft.testkit.compatibility;

import io.pekkoraft.testkit.compatibility.StoredType.Role;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Compares the recorded shape of a class with its present one.
 *
 * <p>Any code can send any value of a command, so a command must not gain a value, unless it waits
 * for a new version. States, replies and effects come only from handlers. They may gain constants
 * and subtypes with a new version, because the examples show that the earlier handlers do not use
 * them.
 */
final class ShapeComparison {

  /**
   * A field, constant or subtype that is safe as long as the recorded version does not use it.
   *
   * @param owner the {@link TypeShape#className} of the class that has gained it
   */
  record Addition(String owner, String part, boolean isField) {
    String name() {
      return owner + "." + part;
    }
  }

  private final StoredType type;
  private final int nextVersion;
  private final boolean hasNextVersion;
  private final String place;
  private final List<Incompatibility> findings = new ArrayList<>();
  private final Set<Addition> additions = new LinkedHashSet<>();
  private final Set<List<TypeShape>> compared = new HashSet<>();

  /**
   * @param nextVersion the version after the newest recorded one
   */
  ShapeComparison(StoredType recorded, StoredType now, int nextVersion, boolean hasNextVersion) {
    this.type = now;
    this.nextVersion = nextVersion;
    this.hasNextVersion = hasNextVersion;
    place = "the " + now.role().word() + " " + now.className();
    compare(recorded.shape(), now.shape(), now.simpleName());
  }

  List<Incompatibility> findings() {
    return findings;
  }

  Collection<Addition> additions() {
    return additions;
  }

  private void compare(TypeShape before, TypeShape now, String name) {
    if (before.isCutOffWith(now)) {
      return;
    }
    if (!before.kind().equals(now.kind()) && !(before.isObject() && now.isObject())) {
      findings.add(changedType(name, before, now));
      if (!before.isCollection() || !now.isCollection()) {
        return;
      }
    }
    if (!compared.add(List.of(before, now))) {
      return;
    }
    for (String part : before.parts().keySet()) {
      if (!now.parts().containsKey(part)) {
        String gone = now.className() + "." + part;
        findings.add(now.isChoice() ? removedChoice(gone) : removedField(gone));
      }
    }
    now.parts()
        .forEach((part, shape) -> {
          TypeShape recorded = before.parts().get(part);
          if (recorded != null) {
            compare(recorded, shape, now.nameOf(part, name));
          } else if (type.since() < nextVersion) { // otherwise old members never read it
            added(before, now, new Addition(now.className(), part, !now.isChoice()));
          }
        });
  }

  private void added(TypeShape before, TypeShape now, Addition addition) {
    if (addition.isField()) {
      addedField(before, now.omittedIfNull().contains(addition.part()), addition);
      return;
    }
    addedChoice(addition.name(), before.kind().equals(TypeShape.ENUM) ? "constant" : "subtype");
    if (type.role() != Role.COMMAND) {
      additions.add(addition);
    }
  }

  private void addedChoice(String name, String noun) {
    String change = "The %s %s is new, and %s can contain it.".formatted(noun, name, place);
    if (type.role() == Role.COMMAND) {
      findings.add(
          Incompatibility.of(
                  change,
                  "In a rolling upgrade, every old member would stop at the first command with it,"
                      + " and so would a member that you roll back.",
                  ("Send the new value in a new command class with a type of its own, whose handler"
                          + " comes after fromVersion(%d).")
                      .formatted(nextVersion))
              .safeIf("nothing sends it until all members run this build for good", name));
    } else if (!hasNextVersion) {
      findings.add(
          Incompatibility.of(
                  change,
                  "In a rolling upgrade, old code could not read %s with it."
                      .formatted(type.role().withArticle()),
                  "Use it only in handlers that come after fromVersion(%d).".formatted(nextVersion))
              .safeIf("no handler uses it yet", name));
    }
  }

  private void addedField(TypeShape before, boolean omitsNull, Addition field) {
    String name = field.name();
    String change = "The field %s is new in %s.".formatted(name, place);
    if (before.kind().equals(TypeShape.STRICT_OBJECT) && !omitsNull) {
      findings.add(
          Incompatibility.of(
              change,
              "The recorded code fails on unknown properties, so in a rolling upgrade it could not"
                  + " read this value.",
              "First release @JsonIgnoreProperties(ignoreUnknown = true) on the class, and then"
                  + " the field."));
    } else if (type.role() == Role.REPLY && !omitsNull) {
      findings.add(
          Incompatibility.of(
                  change,
                  "Members compare their serialized replies, so in a rolling upgrade those in the"
                      + " minority would stop answering.",
                  ("Give the field @JsonInclude(NON_NULL), and leave it null in the handlers before"
                          + " fromVersion(%d). Or add a new command with a new reply.")
                      .formatted(nextVersion))
              .safeIf("no recorded version ever replies with this class", name));
    } else if (type.role() == Role.COMMAND && before.kind().equals(TypeShape.STRICT_OBJECT)) {
      addedChoice(name, "field");
    } else {
      additions.add(field);
    }
  }

  private Incompatibility removedChoice(String name) {
    return Incompatibility.of(
            "%s is gone or renamed, and %s could contain it.".formatted(name, place),
            "This build could not read such a value, and a member would stop at it in a log, a"
                + " snapshot or a backup.",
            "Keep it, even if nothing uses it any more. To rename it only in the code, keep its"
                + " stored name with @JsonProperty or @JsonTypeName.")
        .safeIf("no log, snapshot or backup has it, and nothing writes it", name);
  }

  private Incompatibility removedField(String name) {
    return Incompatibility.of(
            "The field %s is gone or renamed in %s.".formatted(name, place),
            "In a rolling upgrade, old code would get null or zero for it, and members could"
                + " differ.",
            "Keep the field. To rename it only in the code, keep its stored name with"
                + " @JsonProperty.")
        .safeIf("the released code does not use the field, or also reads it by its new name", name);
  }

  private Incompatibility changedType(String name, TypeShape before, TypeShape now) {
    return Incompatibility.of(
            "The type of %s has changed from %s to %s, in %s."
                .formatted(name, before.kind(), now.kind(), place),
            "A member would stop at a value that only the other type can hold, or read it"
                + " differently from the others.",
            ("Keep the field, add one of the new type, and use that only in handlers after"
                    + " fromVersion(%d).")
                .formatted(nextVersion))
        .safeIf(
            "every value fits both types until all members run this build for good, and all stored"
                + " values fit the new one",
            name);
  }
}
