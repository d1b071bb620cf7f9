package io.pekkoraft.testkit.junit;

import io.pekkoraft.api.StateMachine;
import io.pekkoraft.replicated.Replicated;
import io.pekkoraft.testkit.RaftTestKit;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.ExtensionConfigurationException;

/**
 * Finds the test kit that creates the cluster for a {@link RaftTest} or an {@link ApplicationTest}.
 */
final class DeclaredKit {

  private DeclaredKit() {}

  /**
   * Returns a function that finds the kit of a test instance. The kit is defined by the annotation
   * or by a field.
   */
  static Function<Object, SeededKit> ofRaftTest(Method method, Class<?> testClass) {
    @Nullable RaftTest test = method.getAnnotation(RaftTest.class);
    Function<RaftTestKit, SeededKit> seeded =
        kit -> new SeededKit.OfRaft(test != null && test.strict() ? kit.strict() : kit);
    if (test != null && test.replicated() != Replicated.class) {
      if (test.stateMachine() != StateMachine.class) {
        throw new ExtensionConfigurationException(
            "a @RaftTest names either replicated or stateMachine, not both");
      }
      Replicated<?> definition = newInstance(test.replicated());
      RaftTestKit kit = RaftTestKit.replicating(definition).members(test.members());
      return instance -> seeded.apply(kit);
    }
    if (test != null && test.stateMachine() == StateMachine.class && !hasKit(testClass)) {
      RaftTestKit kit = RaftTestKit.protocol().members(test.members());
      return instance -> seeded.apply(kit);
    }
    if (test == null || test.stateMachine() == StateMachine.class) {
      return field(
          RaftTestKit.class,
          seeded,
          testClass,
          "to use a kit, the class of a @RaftTest must itself declare");
    }
    RaftTestKit kit =
        RaftTestKit.of(() -> newInstance(test.stateMachine())).members(test.members());
    return instance -> seeded.apply(kit);
  }

  /**
   * Returns whether the class, a superclass or an enclosing class has a kit. If one does, the test
   * was probably written for that kit. The test must then not fall back to the built-in state
   * machine, with which it might pass by mistake.
   */
  private static boolean hasKit(@Nullable Class<?> type) {
    return type != null
        && (Arrays.stream(type.getDeclaredFields())
                .map(Field::getType)
                .anyMatch(held -> held == RaftTestKit.class || held == RaftExtension.class)
            || hasKit(type.getSuperclass())
            || hasKit(type.getEnclosingClass()));
  }

  /** Returns a function that reads the kit from a field of the test instance. */
  static Function<Object, SeededKit> ofApplicationTest(Method method, Class<?> testClass) {
    return field(
        ApplicationTestKit.class,
        SeededKit.OfApplication::new,
        testClass,
        "the class of an @ApplicationTest must have");
  }

  private static <K> Function<Object, SeededKit> field(
      Class<K> type, Function<K, SeededKit> kit, Class<?> testClass, String rule) {
    List<Field> fields =
        Arrays.stream(testClass.getDeclaredFields())
            .filter(field -> field.getType() == type)
            .toList();
    if (fields.size() != 1) {
      throw new ExtensionConfigurationException(
          rule
              + " one field of type "
              + type.getSimpleName()
              + "; "
              + testClass.getName()
              + " has "
              + fields.size());
    }
    Field field = fields.get(0);
    field.setAccessible(true);
    return instance -> kit.apply(type.cast(value(field, instance)));
  }

  static Object value(Field field, Object instance) {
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
