package io.pekkoraft.testkit.fullstack.process;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;

/**
 * The bytes of a class, with the few edits that {@link Injection} needs. No edit moves an
 * instruction, so only the constant pool has to be parsed (JVM specification, 4.4). A bytecode
 * library would change the version of that library on the class path of an application's tests.
 *
 * <p>Bytes are kept in strings, one in each character, so that they can be searched and replaced.
 */
final class ClassFile {
  private static final char TEXT = 1;
  private static final char CLASS = 7;
  private static final char METHOD = 10;
  private static final char NAME_AND_TYPE = 12;

  private static final char DUP = 0x59;
  private static final char INVOKESPECIAL = 0xb7;
  private static final char INVOKESTATIC = 0xb8;
  private static final char NEW = 0xbb;
  private static final String FOUR_NOPS = "\0\0\0\0";

  private static final int HEADER_BYTES = 8;
  private static final int SUPERCLASS_AT = 4;

  private final String header;

  /** The constants by their index. The indexes that the format leaves unused are empty. */
  private final List<String> pool = new ArrayList<>(List.of(""));

  private String body;

  private ClassFile(String bytes) throws IOException {
    header = bytes.substring(0, HEADER_BYTES);
    int count = number(bytes, HEADER_BYTES);
    int at = HEADER_BYTES + 2;
    while (pool.size() < count) {
      char tag = bytes.charAt(at);
      int length =
          switch (tag) {
            case TEXT -> 3 + number(bytes, at + 1);
            case CLASS, 8, 16, 19, 20 -> 3;
            case 15 -> 4;
            case 3, 4, 9, METHOD, 11, NAME_AND_TYPE, 17, 18 -> 5;
            case 5, 6 -> 9;
            default -> throw new IOException("a constant has the unknown tag " + (int) tag);
          };
      pool.add(bytes.substring(at, at + length));
      if (length == 9 && tag != TEXT) {
        pool.add(""); // a long or a double takes two indexes
      }
      at += length;
    }
    body = bytes.substring(at);
  }

  /** Reads a class from the class path of its neighbour, without loading it. */
  static ClassFile read(Class<?> neighbour, String name) throws IOException {
    try (InputStream file = neighbour.getResourceAsStream("/" + internal(name) + ".class")) {
      if (file == null) {
        throw new IOException("there is no class file for " + name);
      }
      return new ClassFile(new String(file.readAllBytes(), ISO_8859_1));
    }
  }

  /** Replaces a class name, or the beginning of one, wherever it occurs. */
  ClassFile rename(String from, String to) {
    pool.replaceAll(constant ->
        constant.isEmpty() || constant.charAt(0) != TEXT
            ? constant
            : text(constant.substring(3).replace(internal(from), internal(to))));
    return this;
  }

  /**
   * Puts a class between this class and its superclass, whose constructors take no arguments. Where
   * the code creates an instance of the old superclass, it calls a static method of the new one.
   */
  ClassFile insertSuperclass(Class<?> old, String inserted, String factory) throws IOException {
    String oldClass = find(CLASS + find(text(internal(old.getName()))));
    String constructor = find(NAME_AND_TYPE + find(text("<init>")) + find(text("()V")));
    String oldConstructor = find(METHOD + oldClass + constructor);
    if (!body.startsWith(oldClass, SUPERCLASS_AT)) {
      throw new IOException("the superclass is not " + old.getName());
    }
    String newClass = add(CLASS + add(text(internal(inserted))));
    String signature =
        add(NAME_AND_TYPE + add(text(factory)) + add(text("()" + old.descriptorString())));
    pool.set(number(oldConstructor, 0), METHOD + newClass + constructor);
    body =
        body.substring(0, SUPERCLASS_AT)
            + newClass
            + body.substring(SUPERCLASS_AT + 2)
                .replace(
                    NEW + oldClass + DUP + INVOKESPECIAL + oldConstructor,
                    INVOKESTATIC + add(METHOD + newClass + signature) + FOUR_NOPS);
    return this;
  }

  byte[] bytes() {
    return (header + twoBytes(pool.size()) + String.join("", pool) + body).getBytes(ISO_8859_1);
  }

  private String find(String constant) throws IOException {
    int index = pool.indexOf(constant);
    if (index < 0) {
      throw new IOException("the class lacks a constant that is to be changed");
    }
    return twoBytes(index);
  }

  private String add(String constant) {
    pool.add(constant);
    return twoBytes(pool.size() - 1);
  }

  private static String text(String content) {
    return TEXT + twoBytes(content.length()) + content;
  }

  private static String internal(String name) {
    return name.replace('.', '/');
  }

  private static int number(String bytes, int at) {
    return (bytes.charAt(at) << 8) | bytes.charAt(at + 1);
  }

  private static String twoBytes(int number) {
    return new String(new char[] {(char) (number >> 8), (char) (number & 0xff)});
  }
}
