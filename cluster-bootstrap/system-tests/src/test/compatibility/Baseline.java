import static org.objectweb.asm.Opcodes.ACC_ABSTRACT;
import static org.objectweb.asm.Opcodes.ACC_NATIVE;
import static org.objectweb.asm.Opcodes.ACC_PROTECTED;
import static org.objectweb.asm.Opcodes.ACC_PUBLIC;
import static org.objectweb.asm.Opcodes.ACC_SYNTHETIC;
import static org.objectweb.asm.Opcodes.ACONST_NULL;
import static org.objectweb.asm.Opcodes.ATHROW;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.stream.Stream;
import org.objectweb.asm.ClassReader;
import org.objectweb.asm.ClassWriter;
import org.objectweb.asm.Type;
import org.objectweb.asm.tree.AnnotationNode;
import org.objectweb.asm.tree.ClassNode;
import org.objectweb.asm.tree.InnerClassNode;
import org.objectweb.asm.tree.InsnNode;
import org.objectweb.asm.tree.MethodNode;

/**
 * Writes the API baselines of a release: for each module, a jar with the signatures of all public
 * types and members that are not internal. A type is internal if it or its package is marked {@code
 * InternalApi}.
 *
 * <p>{@code bin/record-release} gives it the directories of the built release and of the baselines.
 */
final class Baseline {
  private static final List<String> MODULES =
      List.of("persistence", "node", "testkit", "cluster-bootstrap");

  public static void main(String[] arguments) throws IOException {
    Path target = Files.createDirectories(Path.of(arguments[1]));
    for (String module : MODULES) {
      Map<String, ClassNode> classes = read(Path.of(arguments[0], module));
      Path file = target.resolve("pekko-raft-" + module + ".jar");
      try (JarOutputStream jar = new JarOutputStream(Files.newOutputStream(file))) {
        Set<String> names = new TreeSet<>();
        for (ClassNode type : classes.values()) {
          if (isOffered(type, classes)) {
            add(type, classes, names);
          }
        }
        for (String name : names) {
          JarEntry entry = new JarEntry(name + ".class");
          entry.setTime(0);
          jar.putNextEntry(entry);
          jar.write(signatures(classes.get(name)));
        }
      }
    }
  }

  /** Adds its package-private superclasses too, because users call their public methods. */
  private static void add(ClassNode type, Map<String, ClassNode> classes, Set<String> names) {
    names.add(type.name);
    ClassNode parent = classes.get(type.superName);
    if (parent != null && (parent.access & ACC_PUBLIC) == 0) {
      add(parent, classes, names);
    }
  }

  /** Reads the production classes of a module and of the modules that are nested in it. */
  private static Map<String, ClassNode> read(Path root) throws IOException {
    Map<String, ClassNode> classes = new TreeMap<>();
    PathMatcher production =
        root.getFileSystem().getPathMatcher("glob:{,*/}target/classes/**.class");
    try (Stream<Path> files = Files.walk(root)) {
      for (Path file : files.filter(one -> production.matches(root.relativize(one))).toList()) {
        ClassNode type = new ClassNode();
        new ClassReader(Files.readAllBytes(file))
            .accept(type, ClassReader.SKIP_CODE | ClassReader.SKIP_DEBUG);
        classes.put(type.name, type);
      }
    }
    return classes;
  }

  private static boolean isOffered(ClassNode type, Map<String, ClassNode> classes) {
    for (InnerClassNode nested : type.innerClasses) {
      if (nested.name.equals(type.name)) {
        return nested.outerName != null
            && isVisible(nested.access, type.invisibleAnnotations)
            && isOffered(classes.get(nested.outerName), classes);
      }
    }
    ClassNode itsPackage = classes.get(type.name.replaceFirst("[^/]+$", "package-info"));
    return isVisible(type.access, type.invisibleAnnotations)
        && !has(itsPackage.invisibleAnnotations, "InternalApi");
  }

  private static boolean isVisible(int access, List<AnnotationNode> marks) {
    return (access & (ACC_PUBLIC | ACC_PROTECTED)) != 0
        && (access & ACC_SYNTHETIC) == 0
        && !has(marks, "InternalApi");
  }

  private static boolean has(List<AnnotationNode> marks, String name) {
    return marks != null && marks.stream().anyMatch(mark -> mark.desc.endsWith("/" + name + ";"));
  }

  /** The class without its code, and without the members that users cannot call. */
  private static byte[] signatures(ClassNode type) {
    type.fields.removeIf(field -> !isVisible(field.access, field.invisibleAnnotations));
    type.methods.removeIf(method -> !isVisible(method.access, method.invisibleAnnotations));
    type.nestMembers = null;
    for (MethodNode method : type.methods) {
      if ((method.access & (ACC_ABSTRACT | ACC_NATIVE)) == 0) {
        // A class can be loaded only if its methods have code.
        method.instructions.add(new InsnNode(ACONST_NULL));
        method.instructions.add(new InsnNode(ATHROW));
        method.maxStack = 1;
        method.maxLocals = Type.getArgumentsAndReturnSizes(method.desc) >> 2;
      }
    }
    ClassWriter writer = new ClassWriter(0);
    type.accept(writer);
    return writer.toByteArray();
  }
}
