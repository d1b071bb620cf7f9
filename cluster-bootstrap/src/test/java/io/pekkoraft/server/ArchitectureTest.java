package io.pekkoraft.server;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static java.util.Map.entry;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.AccessTarget;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.importer.ImportOption.DoNotIncludeTests;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import com.tngtech.archunit.lang.conditions.ArchConditions;
import io.pekkoraft.log.Configuration;
import java.io.ObjectInputStream;
import java.util.Map;
import java.util.Set;
import org.apache.pekko.annotation.ApiMayChange;
import org.apache.pekko.annotation.DoNotInherit;
import org.apache.pekko.annotation.InternalApi;

/** The rules of the whole project's architecture test, for the one module that it cannot see. */
@AnalyzeClasses(packages = "io.pekkoraft", importOptions = DoNotIncludeTests.class)
final class ArchitectureTest {
  private static final String[] SERVER_AND_TOOLS = {
    "io.pekkoraft.bootstrap..", "io.pekkoraft.server..", "io.pekkoraft.cli.."
  };

  private static final Set<String> WAITING =
      Set.of("join", "get", "delayedExecutor", "orTimeout", "completeOnTimeout");

  /** Methods that are of the real world, by owner: {@code TimeAndChance} and Pekko have others. */
  private static final Map<String, Set<String>> WORLD =
      Map.ofEntries(
          entry("java.lang.System", Set.of("nanoTime", "currentTimeMillis")),
          entry("java.lang.Thread", Set.of("<init>", "sleep", "start", "onSpinWait")),
          entry("java.lang.Math", Set.of("random")),
          entry("java.time.Clock", Set.of("systemUTC", "systemDefaultZone", "system")),
          entry("java.time.Instant", Set.of("now")),
          entry("java.util.UUID", Set.of("randomUUID")),
          entry("java.util.Random", Set.of("<init>")),
          entry("java.util.Timer", Set.of("<init>")),
          entry("java.security.SecureRandom", Set.of("<init>", "getInstanceStrong")),
          entry("java.util.concurrent.ThreadLocalRandom", Set.of("current")),
          entry("java.util.random.RandomGenerator", Set.of("getDefault", "of")),
          entry("java.util.concurrent.CompletableFuture", WAITING),
          entry("java.util.concurrent.CountDownLatch", Set.of("await")),
          entry("java.util.concurrent.locks.LockSupport", Set.of("park", "parkNanos")),
          entry("java.util.concurrent.ForkJoinPool", Set.of("commonPool")));

  private static final Set<String> SHUFFLING =
      Set.of(
          "Set.copyOf",
          "Map.copyOf",
          "Collectors.toUnmodifiableSet",
          "Collectors.toUnmodifiableMap");

  @ArchTest
  static final ArchRule nothing_below_knows_the_server_or_the_tools =
      noClasses()
          .that()
          .resideOutsideOfPackages(SERVER_AND_TOOLS)
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage(SERVER_AND_TOOLS);

  /** Whoever embeds groups does not have that library. */
  @ArchTest
  static final ArchRule the_runnable_node_alone_serves_http =
      noClasses()
          .that()
          .resideOutsideOfPackages(SERVER_AND_TOOLS)
          .should()
          .dependOnClassesThat()
          .resideInAPackage("org.apache.pekko.http..");

  @ArchTest
  static final ArchRule an_embedded_member_needs_no_micrometer =
      noClasses()
          .that()
          .resideOutsideOfPackages(SERVER_AND_TOOLS)
          .and()
          .resideOutsideOfPackage("io.pekkoraft.metrics..")
          .should()
          .dependOnClassesThat()
          .resideInAPackage("io.micrometer..");

  @ArchTest
  static final ArchRule whoever_does_not_trace_needs_no_opentelemetry =
      noClasses()
          .that()
          .resideOutsideOfPackage("io.pekkoraft.tracing..")
          .should()
          .dependOnClassesThat()
          .resideInAPackage("io.opentelemetry..");

  @ArchTest
  static final ArchRule production_code_needs_no_test_kit =
      noClasses()
          .that()
          .resideOutsideOfPackage("io.pekkoraft.testkit..")
          .should()
          .dependOnClassesThat()
          .resideInAPackage("io.pekkoraft.testkit..");

  /**
   * So that all of it but the runnable node runs on virtual time too, where blocking is for ever.
   */
  @ArchTest
  static final ArchRule clock_chance_and_waiting_are_the_actor_systems =
      noClasses()
          .that()
          .resideInAnyPackage(
              "io.pekkoraft.cluster..",
              "io.pekkoraft.coordination..",
              "io.pekkoraft.singleton..",
              "io.pekkoraft.lease..")
          .should()
          .accessTargetWhere(
              DescribedPredicate.describe(
                  "reads a clock, draws random numbers, starts a thread or blocks",
                  ArchitectureTest::isWorld));

  private static boolean isWorld(JavaAccess<?> access) {
    AccessTarget target = access.getTarget();
    return WORLD.getOrDefault(target.getOwner().getName(), Set.of()).contains(target.getName());
  }

  /** Each JVM iterates over these in an order of its own: a seed would not repeat its run. */
  @ArchTest
  static final ArchRule simulated_code_has_no_collections_in_random_order =
      noClasses()
          .that()
          .resideOutsideOfPackages(SERVER_AND_TOOLS)
          .and()
          .resideOutsideOfPackages("io.pekkoraft.tracing..", "io.pekkoraft.testkit..")
          .should()
          .accessTargetWhere(
              DescribedPredicate.describe(
                  "makes an immutable set or map of a collection", ArchitectureTest::isShuffle));

  private static boolean isShuffle(JavaAccess<?> access) {
    AccessTarget target = access.getTarget();
    return SHUFFLING.contains(target.getOwner().getSimpleName() + "." + target.getName());
  }

  /** A configuration on its way to another one takes two majorities to decide anything. */
  @ArchTest
  static final ArchRule configurations_are_asked_and_not_counted =
      noClasses()
          .that()
          .resideOutsideOfPackages("io.pekkoraft.layout..", "io.pekkoraft.testkit..")
          .and()
          .areNotAssignableTo(Configuration.class)
          .should()
          .accessTargetWhere(
              DescribedPredicate.describe(
                  "shows the voters, or how many are a quorum", ArchitectureTest::isCount));

  private static boolean isCount(JavaAccess<?> access) {
    AccessTarget target = access.getTarget();
    return target.getOwner().isEquivalentTo(Configuration.class)
        && Set.of("voters", "quorum").contains(target.getName());
  }

  /** By its own mark, or else by its package's. */
  @ArchTest
  static final ArchRule every_public_type_says_whether_it_is_for_users =
      classes()
          .that()
          .arePublic()
          .and()
          .areTopLevelClasses()
          .should(
              ArchConditions.be(
                  DescribedPredicate.describe(
                      "@DoNotInherit, @ApiMayChange or @InternalApi", ArchitectureTest::isMarked)));

  private static boolean isMarked(JavaClass type) {
    return type.isAnnotatedWith(DoNotInherit.class)
        || type.isAnnotatedWith(ApiMayChange.class)
        || type.isAnnotatedWith(InternalApi.class)
        || type.getPackage().isAnnotatedWith(InternalApi.class);
  }

  @ArchTest
  static final ArchRule no_java_serialization =
      noClasses().should().dependOnClassesThat().areAssignableTo(ObjectInputStream.class);
}
