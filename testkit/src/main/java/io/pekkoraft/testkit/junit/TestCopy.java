package io.pekkoraft.testkit.junit;

import java.io.File;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.extension.ExtensionConfigurationException;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.io.TempDir;
import org.junit.platform.commons.support.AnnotationSupport;
import org.junit.platform.commons.support.HierarchyTraversalMode;
import org.junit.platform.commons.support.ReflectionSupport;
import org.opentest4j.TestAbortedException;

/**
 * A new instance of a test class, used to run a test method again within one JUnit test. The test
 * kit repeats a test to try other message orders, and to shrink a failing run to fewer steps. If
 * JUnit did the repeating, it would report each run as a separate test.
 */
final class TestCopy {
  private final ExtensionContext context;
  private final List<Object> originals;

  /** The instance and its enclosing instances, outermost first. */
  private final List<Object> copies = new ArrayList<>();

  TestCopy(ExtensionContext context) {
    this.context = context;
    this.originals = context.getRequiredTestInstances().getAllInstances();
    for (Object original : originals) {
      copies.add(isShared(original) ? original : copy(original));
    }
  }

  /** Returns whether all tests of the class use this instance, as with the lifecycle PER_CLASS. */
  @SuppressWarnings("ReferenceEquality")
  private boolean isShared(Object instance) {
    return Stream.iterate(
            context.getParent(),
            Optional::isPresent,
            parent -> parent.flatMap(ExtensionContext::getParent))
        .flatMap(Optional::stream)
        .filter(parent -> parent.getTestMethod().isEmpty())
        .anyMatch(parent -> parent.getTestInstance().orElse(null) == instance);
  }

  private Object copy(Object original) {
    Constructor<?> constructor =
        Arrays.stream(original.getClass().getDeclaredConstructors())
            .filter(one -> !one.isSynthetic())
            .findFirst()
            .orElseThrow();
    Object copy =
        context.getExecutableInvoker().invoke(constructor, copies.isEmpty() ? null : instance());
    for (Field field : fields(original)) {
      Object injected = DeclaredKit.value(field, original);
      if (field.getAnnotations().length > 0 && DeclaredKit.value(field, copy) == null) {
        try {
          field.set(
              copy,
              AnnotationSupport.isAnnotated(field, TempDir.class)
                  ? emptyDirectory(injected)
                  : injected);
        } catch (IllegalAccessException | IOException e) {
          throw new ExtensionConfigurationException("cannot set " + field + " for another run", e);
        }
      }
    }
    return copy;
  }

  private static Object emptyDirectory(Object parent) throws IOException {
    return parent instanceof File file
        ? Files.createTempDirectory(file.toPath(), "run").toFile()
        : Files.createTempDirectory((Path) parent, "run");
  }

  private static List<Field> fields(Object instance) {
    return ReflectionSupport.findFields(
        instance.getClass(),
        field -> !Modifier.isStatic(field.getModifiers()) && field.trySetAccessible(),
        HierarchyTraversalMode.TOP_DOWN);
  }

  Object instance() {
    return copies.get(copies.size() - 1);
  }

  /**
   * If the given extension is in a field of the original test instance, returns the extension in
   * the same field of the copy. Otherwise returns the given extension. The copy needs its own
   * extension, because an extension's kit may use other fields of the test instance that holds it.
   */
  ClusterExtension counterpart(ClusterExtension extension) {
    for (int i = 0; i < originals.size(); i++) {
      for (Field field : fields(originals.get(i))) {
        if (extension.equals(DeclaredKit.value(field, originals.get(i)))) {
          return (ClusterExtension) DeclaredKit.value(field, copies.get(i));
        }
      }
    }
    return extension;
  }

  /** Runs the test between its {@code BeforeEach} and {@code AfterEach} methods. */
  void run(TestRun run) {
    attempt(
        run,
        () -> {
          for (Object copy : copies) {
            AnnotationSupport.findAnnotatedMethods(
                    copy.getClass(), BeforeEach.class, HierarchyTraversalMode.TOP_DOWN)
                .forEach(method -> invoke(method, copy));
          }
          invoke(context.getRequiredTestMethod(), instance());
          run.check();
        });
    for (int i = copies.size() - 1; i >= 0; i--) {
      Object copy = copies.get(i);
      AnnotationSupport.findAnnotatedMethods(
              copy.getClass(), AfterEach.class, HierarchyTraversalMode.BOTTOM_UP)
          .forEach(method -> attempt(run, () -> invoke(method, copy)));
    }
    run.close();
  }

  private void invoke(Method method, Object target) {
    context.getExecutableInvoker().invoke(method, target);
  }

  private static void attempt(TestRun run, Runnable part) {
    try {
      part.run();
    } catch (TestAbortedException skipped) {
      run.plan().orders().exclude();
    } catch (OutOfMemoryError fatal) {
      throw fatal;
    } catch (Throwable failure) {
      run.failed(failure);
    }
  }
}
