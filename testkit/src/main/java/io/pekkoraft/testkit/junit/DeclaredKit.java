package io.pekkoraft.testkit.junit;

import io.pekkoraft.api.StateMachine;
import io.pekkoraft.replicated.Replicated;
import io.pekkoraft.testkit.RaftTestKit;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.ExtensionConfigurationException;
import org.junit.platform.commons.support.AnnotationSupport;

/**
 * Finds the test kit that creates the cluster for a {@link RaftTest} or an {@link ApplicationTest}.
 */
final class DeclaredKit {

  private DeclaredKit() {}

  /**
   * Returns the kit that the annotation or a field defines.
   *
   * @param instances the test's instance and its enclosing instances, outermost first
   */
  static SeededKit ofRaftTest(Method method, List<Object> instances) {
    RaftTest test = AnnotationSupport.findAnnotation(method, RaftTest.class).orElseThrow();
    RaftTestKit kit = kit(test, instances);
    return new SeededKit.OfRaft(test.strict() ? kit : kit.lenient());
  }

  private static RaftTestKit kit(RaftTest test, List<Object> instances) {
    if (test.replicated() != Replicated.class) {
      if (test.stateMachine() != StateMachine.class) {
        throw new ExtensionConfigurationException(
            "a @RaftTest names either replicated or stateMachine, not both");
      }
      Replicated<?> definition = newInstance(test.replicated());
      return RaftTestKit.replicating(definition).members(test.members());
    }
    if (test.stateMachine() != StateMachine.class) {
      return RaftTestKit.of(() -> newInstance(test.stateMachine())).members(test.members());
    }
    // A test near a kit was probably written for that kit. It must not fall back to the built-in
    // state machine, with which it might pass by mistake.
    return hasKit(innermost(instances).getClass())
            || nearest(RaftTestKit.class, instances).isPresent()
        ? field(RaftTestKit.class, instances, "to use a kit, the class of a @RaftTest must have")
        : RaftTestKit.protocol().members(test.members());
  }

  private static boolean hasKit(@Nullable Class<?> type) {
    return type != null
        && (Arrays.stream(type.getDeclaredFields())
                .map(Field::getType)
                .anyMatch(held -> held == RaftTestKit.class || held == RaftExtension.class)
            || hasKit(type.getSuperclass())
            || hasKit(type.getEnclosingClass()));
  }

  static SeededKit ofApplicationTest(List<Object> instances) {
    return new SeededKit.OfApplication(
        field(ApplicationTestKit.class, instances, "the class of an @ApplicationTest must have"));
  }

  private static Object innermost(List<Object> instances) {
    return instances.get(instances.size() - 1);
  }

  /** The fields of a kit's type that one class declares, and the instance that has their values. */
  private record Found(List<Field> fields, Object instance) {}

  private static <K> K field(Class<K> type, List<Object> instances, String rule) {
    Found found = nearest(type, instances).orElse(new Found(List.of(), innermost(instances)));
    if (found.fields().size() != 1) {
      throw new ExtensionConfigurationException(
          "%s one field of type %s; %s has %d"
              .formatted(
                  rule,
                  type.getSimpleName(),
                  found.instance().getClass().getName(),
                  found.fields().size()));
    }
    Field field = found.fields().get(0);
    field.setAccessible(true);
    Object kit = value(field, found.instance());
    if (kit == null) {
      throw new ExtensionConfigurationException(
          "the kit in the field "
              + field.getName()
              + " is null; set it before the first method that takes the cluster as a parameter");
    }
    return type.cast(kit);
  }

  /**
   * Searches the test's class and its supertypes, then those of each enclosing instance, and at
   * last the static fields around a static class.
   */
  private static Optional<Found> nearest(Class<?> kit, List<Object> instances) {
    List<Found> levels = new ArrayList<>();
    for (int i = instances.size() - 1; i >= 0; i--) {
      Object instance = instances.get(i);
      supertypes(instance.getClass())
          .forEach(type -> levels.add(new Found(fields(type, kit).toList(), instance)));
    }
    Object outermost = instances.get(0);
    for (Class<?> around = outermost.getClass().getEnclosingClass();
        around != null;
        around = around.getEnclosingClass()) {
      Stream<Field> statics =
          fields(around, kit).filter(field -> Modifier.isStatic(field.getModifiers()));
      levels.add(new Found(statics.toList(), outermost));
    }
    return levels.stream().filter(level -> !level.fields().isEmpty()).findFirst();
  }

  private static Stream<Class<?>> supertypes(Class<?> type) {
    Stream<Class<?>> direct =
        Stream.concat(Stream.ofNullable(type.getSuperclass()), Stream.of(type.getInterfaces()));
    return Stream.concat(Stream.of(type), direct.flatMap(DeclaredKit::supertypes));
  }

  private static Stream<Field> fields(Class<?> type, Class<?> kit) {
    return Arrays.stream(type.getDeclaredFields()).filter(field -> field.getType() == kit);
  }

  static @Nullable Object value(Field field, Object instance) {
    try {
      return field.get(instance);
    } catch (IllegalAccessException e) {
      throw new ExtensionConfigurationException("cannot read " + field, e);
    }
  }

  private static <T> T newInstance(Class<T> type) {
    try {
      Constructor<T> constructor = type.getDeclaredConstructor();
      constructor.setAccessible(true);
      return constructor.newInstance();
    } catch (InvocationTargetException e) {
      throw new ExtensionConfigurationException(
          "the constructor of " + type.getName() + " failed", e.getCause());
    } catch (ReflectiveOperationException e) {
      throw new ExtensionConfigurationException(
          type.getName()
              + " must be a static or top-level class and have a constructor without parameters;"
              + " or give the test class a field of type RaftTestKit",
          e);
    }
  }
}
