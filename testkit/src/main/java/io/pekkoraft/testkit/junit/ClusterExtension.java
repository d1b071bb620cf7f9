package io.pekkoraft.testkit.junit;

import io.pekkoraft.testkit.search.KitOptions;
import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestTemplate;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.AfterTestExecutionCallback;
import org.junit.jupiter.api.extension.Extension;
import org.junit.jupiter.api.extension.ExtensionConfigurationException;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolutionException;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.jupiter.api.extension.TestExecutionExceptionHandler;
import org.junit.jupiter.api.extension.TestTemplateInvocationContext;
import org.junit.jupiter.api.extension.TestTemplateInvocationContextProvider;
import org.junit.platform.commons.support.AnnotationSupport;

/**
 * The base of {@link RaftExtension} and {@link ApplicationExtension}. It passes a new cluster to
 * each test, or to each seed of a test.
 */
class ClusterExtension extends TempDirParameters
    implements ParameterResolver,
        TestExecutionExceptionHandler,
        AfterTestExecutionCallback,
        AfterEachCallback,
        TestTemplateInvocationContextProvider {

  /**
   * The parts that differ between the two extensions.
   *
   * @param cluster the type of the test's parameter
   * @param annotation the annotation of tests that run once per seed
   * @param seeds returns the seeds of an annotated method
   * @param declared finds the kit of an annotated method, given the test's instances
   */
  record Kind(
      Class<?> cluster,
      Class<? extends Annotation> annotation,
      Function<Method, LongStream> seeds,
      BiFunction<Method, List<Object>, SeededKit> declared) {}

  private final Kind kind;
  private final @Nullable Function<List<Object>, SeededKit> kit;
  private final boolean forOneSeed;

  /**
   * @param kit returns the kit for a test instance and its enclosing instances. It is null if the
   *     extension only creates one invocation of the test for each seed
   * @param forOneSeed false if the extension serves plain {@code @Test} methods
   */
  ClusterExtension(Kind kind, @Nullable Function<List<Object>, SeededKit> kit, boolean forOneSeed) {
    this.kind = kind;
    this.kit = kit;
    this.forOneSeed = forOneSeed;
  }

  private boolean isAnnotated(ExtensionContext context) {
    return AnnotationSupport.isAnnotated(context.getTestMethod(), kind.annotation());
  }

  // --- one invocation per seed

  @Override
  public boolean supportsTestTemplate(ExtensionContext context) {
    if (kit != null || !isAnnotated(context)) {
      return false;
    }
    refuseOtherTestAnnotations(context.getRequiredTestMethod());
    return true;
  }

  /** JUnit would run the method for each annotation separately, and not for their combinations. */
  private void refuseOtherTestAnnotations(Method method) {
    for (Annotation annotation : method.getAnnotations()) {
      Class<? extends Annotation> type = annotation.annotationType();
      if (type != kind.annotation()
          && !AnnotationSupport.isAnnotated(type, kind.annotation())
          && (type == Test.class
              || AnnotationSupport.isAnnotated(type, Test.class)
              || AnnotationSupport.isAnnotated(type, TestTemplate.class))) {
        throw new ExtensionConfigurationException(
            ("@%1$s cannot be combined with @%2$s, because JUnit runs the method for each of them"
                    + " separately. To repeat the test, set seeds. To give it parameters, use a"
                    + " @ParameterizedClass, or leave out @%1$s and register RaftExtension.of(kit)"
                    + " or ApplicationExtension.of(kit)")
                .formatted(kind.annotation().getSimpleName(), type.getSimpleName()));
      }
    }
  }

  @Override
  public Stream<TestTemplateInvocationContext> provideTestTemplateInvocationContexts(
      ExtensionContext context) {
    Method method = context.getRequiredTestMethod();
    KitOptions.check();
    return kind.seeds()
        .apply(method)
        .mapToObj(seed ->
            new OneSeed(
                seed,
                new ClusterExtension(
                    kind, instances -> kind.declared().apply(method, instances).seed(seed), true)));
  }

  private record OneSeed(long seed, Extension extension) implements TestTemplateInvocationContext {

    @Override
    public String getDisplayName(int invocation) {
      return "seed " + seed;
    }

    @Override
    public List<Extension> getAdditionalExtensions() {
      return List.of(new FailedSeedLimit(), extension);
    }
  }

  // --- one test

  /**
   * Returns whether this extension provides the cluster for the test. A class may have both plain
   * tests and tests that run once per seed, and exactly one extension serves each test.
   */
  private boolean serves(ExtensionContext context) {
    return kit != null && isAnnotated(context) == forOneSeed;
  }

  @Override
  public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
    if (parameter.getParameter().getType() != kind.cluster()) {
      return false;
    }
    if (context.getTestMethod().isEmpty() || context.getTestInstance().isEmpty()) {
      throw new ParameterResolutionException(
          "each run of a test has a cluster of its own, so only a test method and its @BeforeEach"
              + " and @AfterEach methods can take one; share the kit in a field instead");
    }
    return serves(context);
  }

  @Override
  public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
    SeedSearch search = search(context);
    if (search == null) {
      SeededKit first = kit(context.getRequiredTestInstances().getAllInstances());
      if (!forOneSeed) {
        KitOptions.check();
        if (!Long.toString(first.seed()).equals(System.getProperty(KitOptions.SEED))) {
          KitOptions.warnOfSeeds(
              context.getRequiredTestClass().getSimpleName()
                  + " keeps the seed of its registered kit");
        }
      }
      search = new SeedSearch(this, context, first);
      store(context).put(context.getUniqueId(), search);
    }
    return search.cluster();
  }

  private ExtensionContext.Store store(ExtensionContext context) {
    return context.getStore(Namespace.create(ClusterExtension.class, kind.cluster()));
  }

  SeededKit kit(List<Object> instances) {
    if (kit == null) {
      throw new IllegalStateException("this extension has no kit to start a cluster with");
    }
    return kit.apply(instances);
  }

  private @Nullable SeedSearch search(ExtensionContext context) {
    return serves(context) ? store(context).get(context.getUniqueId(), SeedSearch.class) : null;
  }

  @Override
  public void handleTestExecutionException(ExtensionContext context, Throwable failure)
      throws Throwable {
    SeedSearch search = search(context);
    if (search != null) {
      search.failed(failure);
    }
    throw failure;
  }

  @Override
  public void afterTestExecution(ExtensionContext context) {
    SeedSearch search = search(context);
    if (search != null && context.getExecutionException().isEmpty()) {
      search.passed();
    }
  }

  /**
   * Runs the test again if that is needed, to try other message orders or to shrink a failing run
   * to fewer steps. The repeats cannot start earlier, because the test's {@code AfterEach} methods
   * must first clean up after the first run.
   */
  @Override
  public void afterEach(ExtensionContext context) {
    SeedSearch search = search(context);
    if (search != null) {
      search.finish();
    }
  }
}
