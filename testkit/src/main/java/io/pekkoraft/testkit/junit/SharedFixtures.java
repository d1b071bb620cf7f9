package io.pekkoraft.testkit.junit;

import io.pekkoraft.testkit.PictureExtension;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.AfterTestExecutionCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.BeforeTestExecutionCallback;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.extension.TestInstanceFactory;
import org.junit.jupiter.api.extension.TestInstancePostProcessor;
import org.junit.platform.commons.support.AnnotationSupport;
import org.junit.platform.commons.support.HierarchyTraversalMode;
import org.junit.platform.commons.support.ReflectionSupport;

/**
 * Finds the extensions that prepare or check each test. JUnit offers no way to call them again, so
 * they run once around all runs of a seed, and what they provide may carry state from one run to
 * the next.
 */
final class SharedFixtures {
  private static final List<Class<?>> FOR_EACH_TEST =
      List.of(
          TestInstanceFactory.class,
          TestInstancePostProcessor.class,
          BeforeEachCallback.class,
          BeforeTestExecutionCallback.class,
          InvocationInterceptor.class,
          AfterTestExecutionCallback.class,
          AfterEachCallback.class);

  private SharedFixtures() {}

  /** Returns the names of those extensions. JUnit's own and the kit's do not count. */
  static List<String> extensions(ExtensionContext context) {
    List<AnnotatedElement> elements = new ArrayList<>(List.of(context.getRequiredTestMethod()));
    elements.addAll(List.of(context.getRequiredTestMethod().getParameters()));
    List<Class<?>> types = new ArrayList<>();
    for (Object instance : context.getRequiredTestInstances().getAllInstances()) {
      elements.add(instance.getClass());
      for (Field field :
          ReflectionSupport.findFields(
              instance.getClass(), any -> true, HierarchyTraversalMode.TOP_DOWN)) {
        elements.add(field);
        if (AnnotationSupport.isAnnotated(field, RegisterExtension.class)
            && field.trySetAccessible()) {
          Stream.ofNullable(DeclaredKit.value(field, instance))
              .forEach(extension -> types.add(extension.getClass()));
        }
      }
    }
    for (AnnotatedElement element : elements) {
      AnnotationSupport.findRepeatableAnnotations(element, ExtendWith.class)
          .forEach(with -> types.addAll(List.of(with.value())));
    }
    return types.stream()
        .filter(type -> FOR_EACH_TEST.stream().anyMatch(kind -> kind.isAssignableFrom(type)))
        .filter(type -> !ClusterExtension.class.isAssignableFrom(type))
        .filter(type -> type != PictureExtension.class && !type.getName().startsWith("org.junit."))
        .map(type -> type.getName().substring(type.getName().lastIndexOf('.') + 1))
        .distinct()
        .toList();
  }
}
