package io.pekkoraft.testkit.fullstack.process;

import static java.lang.classfile.MethodTransform.transformingCode;
import static java.lang.constant.ConstantDescs.INIT_NAME;
import static java.lang.constant.ConstantDescs.MTD_void;
import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassHierarchyResolver;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeTransform;
import java.lang.classfile.MethodModel;
import java.lang.classfile.Superclass;
import java.lang.classfile.constantpool.PoolEntry;
import java.lang.classfile.constantpool.Utf8Entry;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.MethodTypeDesc;

/** The edits of class files that {@link Injection} needs. No edit loads a class. */
final class ClassEdits {
  private ClassEdits() {}

  /** Reads a class from the class path of its neighbour. */
  static byte[] read(Class<?> neighbour, String name) throws IOException {
    try (InputStream file = neighbour.getResourceAsStream("/" + internal(name) + ".class")) {
      if (file == null) {
        throw new IOException("there is no class file for " + name);
      }
      return file.readAllBytes();
    }
  }

  /**
   * Replaces a class name, or the beginning of one, wherever it occurs. The JDK can only add
   * constants, so its transforms would have to rebuild each member, instruction and attribute that
   * names a type. This method exchanges the constants themselves, which are referred to by index.
   */
  static byte[] rename(byte[] file, String from, String to) {
    String bytes = new String(file, ISO_8859_1);
    for (PoolEntry entry : ClassFile.of().parse(file).constantPool()) {
      if (entry instanceof Utf8Entry text && text.stringValue().contains(internal(from))) {
        String renamed = text.stringValue().replace(internal(from), internal(to));
        bytes = bytes.replace(constant(text.stringValue()), constant(renamed));
      }
    }
    return bytes.getBytes(ISO_8859_1);
  }

  /** Encodes an ASCII text (JVM specification, 4.4.7), with one byte in each character. */
  private static String constant(String text) {
    return "%c%c%c%s".formatted(PoolEntry.TAG_UTF8, text.length() >> 8, text.length() & 0xff, text);
  }

  /**
   * Puts a class between a class and its superclass, whose constructors take no arguments. Where
   * the code creates an instance of the old superclass, it calls a static method of the new one.
   */
  static byte[] insertSuperclass(byte[] file, Class<?> inserted, String factory) {
    ClassDesc added = ClassDesc.of(inserted.getName());
    ClassDesc old = ClassFile.of().parse(file).superclass().orElseThrow().asSymbol();
    CodeTransform inConstructor =
        atConstructionOf(old, (code, _) -> code.invokespecial(added, INIT_NAME, MTD_void));
    CodeTransform elsewhere =
        atConstructionOf(
            old,
            (code, call) ->
                code.with(call).pop().invokestatic(added, factory, MethodTypeDesc.of(old)));
    ClassTransform edit =
        (type, member) -> {
          switch (member) {
            case Superclass _ -> type.withSuperclass(added);
            case MethodModel method ->
                type.transformMethod(
                    method,
                    transformingCode(
                        method.methodName().equalsString(INIT_NAME) ? inConstructor : elsewhere));
            default -> type.with(member);
          }
        };
    // The default resolver would load the original class to compute the stack maps.
    ClassHierarchyResolver files =
        ClassHierarchyResolver.ofResourceParsing(inserted.getClassLoader());
    ClassFile format = ClassFile.of(ClassFile.ClassHierarchyResolverOption.of(files));
    return format.transformClass(format.parse(file), edit);
  }

  private static CodeTransform atConstructionOf(ClassDesc type, CodeTransform edit) {
    return (code, element) -> {
      if (element instanceof InvokeInstruction call
          && call.owner().matches(type)
          && call.name().equalsString(INIT_NAME)) {
        edit.accept(code, call);
      } else {
        code.with(element);
      }
    };
  }

  private static String internal(String name) {
    return name.replace('.', '/');
  }
}
