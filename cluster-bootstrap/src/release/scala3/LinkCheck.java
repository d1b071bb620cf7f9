import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.reflect.Modifier;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import scala.tools.asm.ClassReader;
import scala.tools.asm.Handle;
import scala.tools.asm.Opcodes;
import scala.tools.asm.tree.AbstractInsnNode;
import scala.tools.asm.tree.ClassNode;
import scala.tools.asm.tree.FieldInsnNode;
import scala.tools.asm.tree.InvokeDynamicInsnNode;
import scala.tools.asm.tree.MethodInsnNode;

/**
 * Checks that the class path has each method and field that the given jars use on Pekko's types.
 * Scala 2.13 and Scala 3 compile some of them to different signatures, and the JVM notices that
 * only when it reaches the call.
 */
public final class LinkCheck {
  /** The starters do not bring these modules. */
  private static final String OPTIONAL =
      "org/apache/pekko/(http|discovery|projection|persistence/jdbc)/.*";

  private record Use(String owner, String name, String descriptor, boolean isStatic) {
    boolean matches(String otherName, String otherDescriptor, int access) {
      return name.equals(otherName)
          && descriptor.equals(otherDescriptor)
          && isStatic == Modifier.isStatic(access)
          && !Modifier.isPrivate(access);
    }
  }

  private final Map<String, Optional<ClassNode>> classes = new HashMap<>();
  private final Set<Use> uses = new HashSet<>();

  public static void main(String[] jars) throws IOException {
    LinkCheck check = new LinkCheck();
    for (String jar : jars) {
      check.collectJar(jar);
    }
    List<Use> ofPekko =
        check.uses.stream()
            .filter(use -> use.owner().startsWith("org/apache/pekko/"))
            .filter(use -> !use.owner().matches(OPTIONAL))
            .toList();
    List<Use> missing = ofPekko.stream().filter(use -> !check.has(use.owner(), use)).toList();
    missing.forEach(System.out::println);
    System.out.printf("%d of %d references do not link%n", missing.size(), ofPekko.size());
    System.exit(missing.isEmpty() && !ofPekko.isEmpty() ? 0 : 1);
  }

  private void collectJar(String jar) throws IOException {
    try (ZipFile zip = new ZipFile(jar)) {
      for (ZipEntry entry : Collections.list(zip.entries())) {
        if (entry.getName().endsWith(".class")) {
          ClassNode type = read(zip.getInputStream(entry));
          type.methods.forEach(method -> method.instructions.forEach(this::collect));
        }
      }
    }
  }

  private void collect(AbstractInsnNode instruction) {
    int opcode = instruction.getOpcode();
    if (instruction instanceof MethodInsnNode call) {
      uses.add(new Use(call.owner, call.name, call.desc, opcode == Opcodes.INVOKESTATIC));
    } else if (instruction instanceof FieldInsnNode field) {
      boolean isStatic = opcode == Opcodes.GETSTATIC || opcode == Opcodes.PUTSTATIC;
      uses.add(new Use(field.owner, field.name, field.desc, isStatic));
    } else if (instruction instanceof InvokeDynamicInsnNode lambda) {
      for (Object argument : lambda.bsmArgs) {
        if (argument instanceof Handle method) {
          boolean isStatic = method.getTag() == Opcodes.H_INVOKESTATIC;
          uses.add(new Use(method.getOwner(), method.getName(), method.getDesc(), isStatic));
        }
      }
    }
  }

  private boolean has(String owner, Use use) {
    return classes
        .computeIfAbsent(owner, LinkCheck::find)
        .filter(type -> declares(type, use) || inherits(type, use))
        .isPresent();
  }

  private static boolean declares(ClassNode type, Use use) {
    return type.methods.stream().anyMatch(m -> use.matches(m.name, m.desc, m.access))
        || type.fields.stream().anyMatch(f -> use.matches(f.name, f.desc, f.access));
  }

  private boolean inherits(ClassNode type, Use use) {
    return !use.name().equals("<init>")
        && Stream.concat(Stream.ofNullable(type.superName), type.interfaces.stream())
            .anyMatch(parent -> has(parent, use));
  }

  private static Optional<ClassNode> find(String name) {
    return Optional.ofNullable(ClassLoader.getSystemResourceAsStream(name + ".class"))
        .map(LinkCheck::read);
  }

  private static ClassNode read(InputStream bytes) {
    try (bytes) {
      ClassNode type = new ClassNode();
      new ClassReader(bytes).accept(type, ClassReader.SKIP_DEBUG | ClassReader.SKIP_FRAMES);
      return type;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
