package io.pekkoraft.values;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.CodeElement;
import java.lang.classfile.Opcode;
import java.lang.classfile.instruction.FieldInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Reads from a class file whether a method can assign a field of its class. */
final class FieldWrites {
  private final ClassModel owner;
  private final Field field;
  private final Set<String> visited = new HashSet<>();

  private FieldWrites(ClassModel owner, Field field) {
    this.owner = owner;
    this.field = field;
  }

  /**
   * Follows the calls within the class, except those of constructors, which assign the field of
   * another instance. Returns false for a generated class, which has no file.
   */
  static boolean canAssign(Method getter, Field field) {
    Class<?> type = field.getDeclaringClass();
    try (InputStream file =
        type.getResourceAsStream("/" + type.getName().replace('.', '/') + ".class")) {
      return file != null
          && new FieldWrites(ClassFile.of().parse(file.readAllBytes()), field)
              .isAssignedBy(getter.getName(), "()");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private boolean isAssignedBy(String name, String descriptorPrefix) {
    if (name.equals("<init>") || !visited.add(name + descriptorPrefix)) {
      return false;
    }
    List<CodeElement> code =
        owner.methods().stream()
            .filter(method -> method.methodName().equalsString(name))
            .filter(method -> method.methodType().stringValue().startsWith(descriptorPrefix))
            .flatMap(method -> method.code().stream())
            .flatMap(body -> body.elementStream())
            .toList();
    return code.stream().anyMatch(this::assigns);
  }

  private boolean assigns(CodeElement element) {
    return switch (element) {
      case FieldInstruction access when access.owner().equals(owner.thisClass()) ->
          access.opcode() == Opcode.PUTFIELD && access.name().equalsString(field.getName());
      case InvokeInstruction call when call.owner().equals(owner.thisClass()) ->
          isAssignedBy(call.name().stringValue(), call.type().stringValue());
      default -> false;
    };
  }
}
