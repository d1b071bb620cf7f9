package io.pekkoraft.testkit.purity;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.classfile.Attributes;
import java.lang.classfile.ClassFile;
import java.lang.classfile.MethodModel;
import java.lang.constant.ClassDesc;
import java.lang.constant.MethodTypeDesc;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds classes, fields and the code of the application's own methods. It initializes no class.
 *
 * <p>The code of libraries is not read, because their caches and statistics use clocks that do not
 * change their results.
 */
final class ApplicationCode {
  private static final ClassValue<List<MethodCode>> METHODS =
      new ClassValue<>() {
        @Override
        protected List<MethodCode> computeValue(Class<?> type) {
          return read(type);
        }
      };

  private final Class<?> home;
  private final Map<ClassDesc, Optional<Class<?>>> classes = new HashMap<>();
  private final Map<Class<?>, Boolean> isOwn = new HashMap<>();

  /**
   * @param home the class that has the definition
   */
  ApplicationCode(Class<?> home) {
    this.home = home;
  }

  private static List<MethodCode> read(Class<?> type) {
    String name = "/" + type.getName().replace('.', '/') + ".class";
    List<MethodCode> methods = new ArrayList<>();
    try (InputStream file = type.isHidden() ? null : type.getResourceAsStream(name)) {
      if (file != null) {
        for (MethodModel method : ClassFile.of().parse(file.readAllBytes()).methods()) {
          method
              .findAttribute(Attributes.code())
              .ifPresent(code -> methods.add(new MethodCode(type, method, code)));
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read " + name, e);
    }
    return methods;
  }

  /** Returns {@code Object.class} in place of a class that is missing at run time. */
  Class<?> load(ClassDesc type) {
    return classes.computeIfAbsent(type, this::find).orElse(Object.class);
  }

  private Optional<Class<?>> find(ClassDesc type) {
    String text = type.descriptorString().replace('/', '.');
    if (type.isPrimitive()) {
      return Optional.of(Class.forPrimitiveName(type.displayName()));
    }
    try {
      String name = type.isArray() ? text : text.substring(1, text.length() - 1);
      return Optional.of(Class.forName(name, false, home.getClassLoader()));
    } catch (ClassNotFoundException | LinkageError _) {
      return Optional.empty();
    }
  }

  /** Returns the methods with code that a class declares, or none if it belongs to a library. */
  List<MethodCode> methodsOf(Class<?> type) {
    return isOwn(type) ? METHODS.get(type) : List.of();
  }

  boolean isOwn(Class<?> type) {
    return isOwn.computeIfAbsent(type, new OwnClasses(home)::contains);
  }

  /** Returns the code that a call on this class runs, or null if it is not the application's. */
  @Nullable MethodCode resolve(Class<?> type, String name, MethodTypeDesc signature) {
    return withSupertypes(type)
        .flatMap(one -> methodsOf(one).stream())
        .filter(method -> method.name.equals(name) && method.type.equals(signature))
        .findFirst()
        .orElse(null);
  }

  /** Returns the class, its superclasses, and then their interfaces. */
  private static Stream<Class<?>> withSupertypes(Class<?> type) {
    List<Class<?>> chain = new ArrayList<>();
    for (Class<?> one = type; one != null; one = one.getSuperclass()) {
      chain.add(one);
    }
    return Stream.concat(
        chain.stream(),
        chain.stream()
            .flatMap(one -> Arrays.stream(one.getInterfaces()))
            .flatMap(ApplicationCode::withSupertypes));
  }

  /** Returns the class and all subclasses that it permits, if it is sealed. */
  static Stream<Class<?>> withPermitted(Class<?> type) {
    Class<?>[] permitted = type.isSealed() ? type.getPermittedSubclasses() : new Class<?>[0];
    return Stream.concat(
        Stream.of(type), Arrays.stream(permitted).flatMap(ApplicationCode::withPermitted));
  }

  @Nullable Field field(ClassDesc owner, String name) {
    try {
      return withSupertypes(load(owner))
          .flatMap(one -> Arrays.stream(one.getDeclaredFields()))
          .filter(field -> field.getName().equals(name))
          .findFirst()
          .orElse(null);
    } catch (LinkageError _) { // the type of another field is missing
      return null;
    }
  }
}
