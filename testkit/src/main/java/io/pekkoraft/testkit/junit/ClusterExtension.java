package io.pekkoraft.testkit.junit;

import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.AfterTestExecutionCallback;
import org.junit.jupiter.api.extension.Extension;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.jupiter.api.extension.TestExecutionExceptionHandler;
import org.junit.jupiter.api.extension.TestTemplateInvocationContext;
import org.junit.jupiter.api.extension.TestTemplateInvocationContextProvider;

/**
 * The base of {@link RaftExtension} and {@link ApplicationExtension}. It passes a new cluster to
 * each test, or to each seed of a test.
 */
class ClusterExtension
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
   * @param declared takes a test's method and class, and returns a function that finds the test kit
   *     of a test instance
   */
  record Kind(
      Class<?> cluster,
      Class<? extends Annotation> annotation,
      Function<Method, LongStream> seeds,
      BiFunction<Method, Class<?>, Function<Object, SeededKit>> declared) {}

  private final Kind kind;
  private final @Nullable Function<Object, SeededKit> kit;
  private final boolean forOneSeed;

  /**
   * @param kit returns the kit for a test instance. It is null if the extension only creates one
   *     invocation of the test for each seed
   * @param forOneSeed false if the extension serves plain {@code @Test} methods
   */
  ClusterExtension(Kind kind, @Nullable Function<Object, SeededKit> kit, boolean forOneSeed) {
    this.kind = kind;
    this.kit = kit;
    this.forOneSeed = forOneSeed;
  }

  private boolean isAnnotated(ExtensionContext context) {
    return context.getRequiredTestMethod().isAnnotationPresent(kind.annotation());
  }

  // --- one invocation per seed

  @Override
  public boolean supportsTestTemplate(ExtensionContext context) {
    return kit == null && isAnnotated(context);
  }

  @Override
  public Stream<TestTemplateInvocationContext> provideTestTemplateInvocationContexts(
      ExtensionContext context) {
    Method method = context.getRequiredTestMethod();
    Function<Object, SeededKit> declared =
        kind.declared().apply(method, context.getRequiredTestClass());
    return kind.seeds()
        .apply(method)
        .mapToObj(
            seed ->
                new OneSeed(
                    seed,
                    new ClusterExtension(
                        kind, instance -> declared.apply(instance).seed(seed), true)));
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
    return serves(context) && parameter.getParameter().getType() == kind.cluster();
  }

  @Override
  public Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
    return store(context)
        .getOrComputeIfAbsent(
            context.getUniqueId(), id -> new SeedSearch(this, context), SeedSearch.class)
        .cluster();
  }

  private ExtensionContext.Store store(ExtensionContext context) {
    return context.getStore(Namespace.create(ClusterExtension.class, kind.cluster()));
  }

  SeededKit kit(Object testInstance) {
    if (kit == null) {
      throw new IllegalStateException("this extension has no kit to start a cluster with");
    }
    return kit.apply(testInstance);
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
