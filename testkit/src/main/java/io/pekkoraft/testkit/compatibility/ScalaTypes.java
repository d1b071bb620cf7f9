package io.pekkoraft.testkit.compatibility;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.classfile.Attributes;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.constantpool.ClassEntry;
import java.lang.reflect.Modifier;
import java.lang.reflect.ParameterizedType;
import java.net.URISyntaxException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.CodeSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import scala.Enumeration;
import scala.jdk.javaapi.CollectionConverters;

/**
 * Finds the cases of Scala's traits and enumerations. Scala does not tell the JVM that a trait is
 * sealed, so the cases are looked up in the directory or jar that holds the trait.
 */
final class ScalaTypes {
  /** For each directory or jar, the names of the direct subtypes of each type. */
  private static final Map<Path, Map<String, List<String>>> SUBTYPES = new ConcurrentHashMap<>();

  private ScalaTypes() {}

  /**
   * Returns the direct subtypes of an abstract Scala type, and none for any other class. A type
   * with an anonymous subtype counts as open, because one such class can stand for any number of
   * cases, as in an {@code enum} of Scala 3.
   */
  static List<Class<?>> casesOf(Class<?> type) {
    CodeSource source = type.getProtectionDomain().getCodeSource();
    if (!Modifier.isAbstract(type.getModifiers())
        || DeclaredClasses.isOfLibrary(type)
        || source == null
        || source.getLocation() == null
        || !source.getLocation().getProtocol().equals("file")) {
      return List.of();
    }
    try {
      if (!isScala(type)) {
        return List.of();
      }
      List<Class<?>> cases = new ArrayList<>();
      for (String name :
          SUBTYPES
              .computeIfAbsent(Path.of(source.getLocation().toURI()), ScalaTypes::subtypesIn)
              .getOrDefault(type.getName(), List.of())) {
        cases.add(Class.forName(name, false, type.getClassLoader()));
      }
      if (cases.stream().anyMatch(Class::isAnonymousClass)) {
        return List.of();
      }
      cases.sort(Comparator.comparing(Class::getName));
      return cases;
    } catch (IOException | URISyntaxException | ClassNotFoundException e) {
      throw new IllegalStateException("cannot find the cases of " + type.getName(), e);
    }
  }

  private static boolean isScala(Class<?> type) throws IOException {
    String file = "/" + type.getName().replace('.', '/') + ".class";
    try (InputStream in = type.getResourceAsStream(file)) {
      return in != null
          && ClassFile.of()
              .parse(in.readAllBytes())
              .findAttribute(Attributes.sourceFile())
              .filter(source -> source.sourceFile().stringValue().endsWith(".scala"))
              .isPresent();
    }
  }

  private static Map<String, List<String>> subtypesIn(Path location) {
    try {
      if (Files.isDirectory(location)) {
        return subtypesUnder(location);
      }
      try (FileSystem jar = FileSystems.newFileSystem(location)) {
        return subtypesUnder(jar.getPath("/"));
      }
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read the classes in " + location, e);
    }
  }

  private static Map<String, List<String>> subtypesUnder(Path root) throws IOException {
    Map<String, List<String>> subtypes = new HashMap<>();
    try (Stream<Path> files = Files.walk(root)) {
      for (Path file : files.filter(it -> it.toString().endsWith(".class")).toList()) {
        ClassModel model = ClassFile.of().parse(file);
        Stream.concat(model.superclass().stream(), model.interfaces().stream())
            .forEach(parent ->
                subtypes
                    .computeIfAbsent(name(parent), _ -> new ArrayList<>())
                    .add(name(model.thisClass())));
      }
    }
    return subtypes;
  }

  private static String name(ClassEntry type) {
    return type.asInternalName().replace('/', '.');
  }

  /**
   * Returns the enumeration that a {@code @JsonScalaEnumeration} names.
   *
   * @param reference the value of the annotation, which extends {@code TypeReference[Way.type]}
   */
  static Enumeration enumerationOf(Class<?> reference) throws ReflectiveOperationException {
    var named = ((ParameterizedType) reference.getGenericSuperclass()).getActualTypeArguments()[0];
    return (Enumeration) ((Class<?>) named).getField("MODULE$").get(null);
  }

  static List<String> valuesOf(Enumeration enumeration) {
    List<String> names = new ArrayList<>();
    CollectionConverters.asJava(enumeration.values().iterator())
        .forEachRemaining(value -> names.add(value.toString()));
    return names;
  }
}
