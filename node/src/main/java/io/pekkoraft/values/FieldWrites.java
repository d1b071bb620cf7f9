package io.pekkoraft.values;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.CodeElement;
import java.lang.classfile.Label;
import java.lang.classfile.MethodModel;
import java.lang.classfile.Opcode;
import java.lang.classfile.instruction.BranchInstruction;
import java.lang.classfile.instruction.FieldInstruction;
import java.lang.classfile.instruction.InvokeDynamicInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.classfile.instruction.LoadInstruction;
import java.lang.classfile.instruction.MonitorInstruction;
import java.lang.classfile.instruction.NewObjectInstruction;
import java.lang.classfile.instruction.OperatorInstruction;
import java.lang.constant.DirectMethodHandleDesc;
import java.lang.reflect.AccessFlag;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Reads from class files whether a field is a cache of its getter. It is one if the getter, or code
 * that the getter calls, can assign it. But it is data if that code uses nothing but the field
 * itself and constants, and either counts with it or assigns an object. That object can only be a
 * default, an empty collection or a copy, and none of those changes the digest.
 *
 * <p>Setters do not matter. A cache may have one for Jackson, and a getter that computes the field
 * on one member makes that member differ, whoever else assigns the field. The files of the JDK are
 * never read, so every process decides alike.
 */
final class FieldWrites {
  private static final ClassFile PARSER =
      ClassFile.of(
          ClassFile.DebugElementsOption.DROP_DEBUG, ClassFile.LineNumbersOption.DROP_LINE_NUMBERS);

  private static final Pattern EMPTY_COLLECTION =
      Pattern.compile(
          "java/util/.*(List|Set|Map|Queue|Deque)\\.<init>\\(([IFZ]*|Ljava/util/Comparator;)\\)V");
  private static final Pattern CLOCK_OR_CHANCE =
      Pattern.compile(
          ".*\\.(now|random\\w*|currentTimeMillis|nanoTime)\\(.*|java/util/Date\\.<init>\\(\\)V");

  private final Class<?> type;
  private final Field field;

  /** The internal names of the class and of its supertypes outside the JDK. */
  private final List<String> hierarchy;

  private final Set<String> visited = new HashSet<>();

  private boolean isAssigned;

  /** Whether the field is assigned otherwise than by arithmetic on its own value. */
  private boolean isOverwritten;

  /** Whether the code reads another field or a clock, or calls an object that it cannot follow. */
  private boolean hasOtherInput;

  /** The uses of {@code this} that may hand the object to unknown code. */
  private int escapes;

  private FieldWrites(Class<?> type, Field field) {
    this.type = type;
    this.field = field;
    this.hierarchy =
        StoredNames.withSupertypes(type)
            .map(one -> one.getName().replace('.', '/'))
            .filter(name -> !name.matches("javax?/.*"))
            .toList();
  }

  /** Returns false for a generated class, which has no file. */
  static boolean isCache(Class<?> type, Field field, Method getter) {
    FieldWrites writes = new FieldWrites(type, field);
    writes.follow(type.getName().replace('.', '/'), getter.getName(), "()");
    return (writes.isAssigned && (writes.hasOtherInput || writes.escapes > 0))
        || (writes.isOverwritten && field.getType().isPrimitive());
  }

  /**
   * Scans a method with all its overrides, and returns whether it has found any code. It follows
   * calls into the hierarchy, into the classes around and inside it, and into methods that take the
   * object as a parameter. A constructor assigns the fields of another object, so it is skipped.
   */
  private boolean follow(String owner, String name, String descriptorPrefix) {
    String outermost = owner.replaceFirst("\\$.*", "");
    if (hierarchy.stream()
        .noneMatch(own ->
            (own + "$").startsWith(outermost + "$")
                || descriptorPrefix.contains("L" + own + ";"))) {
      return false;
    }
    boolean createsAnonymous = name.equals("<init>") && owner.matches(".*\\$\\d+");
    boolean isFound = false;
    for (String declaring : hierarchy.contains(owner) ? hierarchy : List.of(owner)) {
      for (MethodModel method : methodsOf(declaring)) {
        String signature = method.methodName().stringValue() + method.methodType().stringValue();
        if (method.code().isPresent()
            && !signature.startsWith("<")
            && (createsAnonymous || signature.startsWith(name + descriptorPrefix))) {
          isFound = true;
          if (visited.add(declaring + "." + signature)) {
            scan(method);
          }
        }
      }
    }
    return isFound;
  }

  private void scan(MethodModel method) {
    boolean hasThis = !method.flags().has(AccessFlag.STATIC);
    boolean hasRead = false; // since the last branch or assignment
    boolean hasCounted = false;
    for (CodeElement element : withoutCapacities(method)) {
      switch (element) {
        case LoadInstruction load when hasThis && load.slot() == 0 -> escapes++;
        case MonitorInstruction lock when lock.opcode() == Opcode.MONITORENTER -> escapes--;
        case FieldInstruction access
            when hierarchy.contains(access.owner().asInternalName())
                && access.name().equalsString(field.getName()) -> {
          escapes--;
          hasRead = access.opcode() == Opcode.GETFIELD;
          isAssigned |= access.opcode() == Opcode.PUTFIELD;
          isOverwritten |= access.opcode() == Opcode.PUTFIELD && !hasCounted;
          hasCounted &= hasRead;
        }
        case FieldInstruction other -> hasOtherInput |= other.opcode() == Opcode.GETFIELD;
        case OperatorInstruction _ -> hasCounted = hasRead && field.getType().isPrimitive();
        case BranchInstruction _, Label _ -> hasRead = hasCounted = false;
        case InvokeInstruction call -> scanCall(call);
        case InvokeDynamicInstruction lambda -> {
          hasOtherInput = true;
          for (var argument : lambda.bootstrapArgs()) {
            if (argument instanceof DirectMethodHandleDesc target) {
              String owner = target.owner().descriptorString().replaceAll("^L|;$", "");
              follow(owner, target.methodName(), target.lookupDescriptor());
            }
          }
        }
        default -> {}
      }
    }
  }

  private void scanCall(InvokeInstruction call) {
    String owner = call.owner().asInternalName();
    String name = call.name().stringValue();
    boolean isFollowed = follow(owner, name, call.type().stringValue());
    if (name.equals("<init>") || call.opcode() == Opcode.INVOKESTATIC) {
      // A default of the class itself would have a default in turn, without end.
      hasOtherInput |= name.equals("<init>") && hierarchy.contains(owner);
      hasOtherInput |= CLOCK_OR_CHANCE.matcher(textOf(call)).matches();
    } else if (isFollowed && hierarchy.contains(owner)) {
      escapes--;
    } else {
      hasOtherInput |= !(owner.startsWith("java/lang/") && name.endsWith("Value")); // unboxing
    }
  }

  /** Returns the code without the creation of empty collections, whose arguments are no content. */
  private static List<CodeElement> withoutCapacities(MethodModel method) {
    List<CodeElement> code = new ArrayList<>();
    for (CodeElement element : method.code().orElseThrow()) {
      code.add(element);
      if (element instanceof InvokeInstruction call
          && EMPTY_COLLECTION.matcher(textOf(call)).matches()) {
        while (!code.isEmpty() && !(code.removeLast() instanceof NewObjectInstruction)) {}
      }
    }
    return code;
  }

  private static String textOf(InvokeInstruction call) {
    String name = call.name().stringValue();
    return call.owner().asInternalName() + "." + name + call.type().stringValue();
  }

  private List<MethodModel> methodsOf(String owner) {
    try (InputStream file = type.getResourceAsStream("/" + owner + ".class")) {
      return file == null ? List.of() : PARSER.parse(file.readAllBytes()).methods();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
