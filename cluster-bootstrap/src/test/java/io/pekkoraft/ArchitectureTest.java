package io.pekkoraft;

import static com.tngtech.archunit.base.DescribedPredicate.alwaysTrue;
import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.type;
import static com.tngtech.archunit.lang.conditions.ArchConditions.be;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static java.util.Map.entry;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toList;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.AccessTarget;
import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.core.importer.ImportOption.DoNotIncludeTests;
import com.tngtech.archunit.core.importer.Location;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import io.pekkoraft.annotation.StableApi;
import io.pekkoraft.log.Configuration;
import java.io.ObjectInputStream;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.apache.pekko.actor.DeadLetterSuppression;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.ExtensibleBehavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.Signal;
import org.apache.pekko.actor.typed.TypedActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;

/**
 * Checks the structure of all production code against {@code ARCHITECTURE.md}. The test is in this
 * module because this module depends on all the others.
 */
@ArchTag("slow")
@AnalyzeClasses(
    packages = "io.pekkoraft",
    importOptions = {DoNotIncludeTests.class, ArchitectureTest.WithoutTestJars.class})
final class ArchitectureTest {
  static final class WithoutTestJars implements ImportOption {
    @Override
    public boolean includes(Location location) {
      return !location.contains("-tests.jar");
    }
  }

  private static final String ROOT = "io.pekkoraft.";
  private static final String TESTKIT = "io.pekkoraft.testkit..";
  private static final String[] SERVER_AND_TOOLS = {
    "io.pekkoraft.bootstrap..",
    "io.pekkoraft.server..",
    "io.pekkoraft.cli..",
    "io.pekkoraft.admin.."
  };

  /** The packages with pure decision logic. */
  private static final String[] DECISIONS = {
    "io.pekkoraft.rules..",
    "io.pekkoraft.state..",
    "io.pekkoraft.log..",
    "io.pekkoraft.coordination"
  };

  /**
   * A package uses only those below it in this list. A package that is not listed belongs to the
   * layer of its nearest listed parent.
   */
  private static final List<String> LAYERS =
      List.of(
          "bootstrap",
          "server",
          "bootstrap.page",
          "cli",
          "admin",
          "journal",
          "journal.operator",
          "journal.migration",
          "journal.projection",
          "journal.query",
          "journal.plugin",
          "journal.group",
          "journal.placement",
          "journal.client",
          "journal.machine",
          "journal.protocol",
          "journal.store",
          "metrics",
          "tracing",
          "singleton",
          "lease",
          "cluster",
          "downing.actor",
          "downing",
          "mailbox",
          "coordination.actor",
          "session",
          "coordination",
          "structures",
          "replicated",
          "host",
          "spread",
          "node",
          "api",
          "values",
          "client",
          "observe",
          "transport",
          "codec",
          "time",
          "role",
          "role.membership",
          "role.read",
          "role.leadership",
          "role.replication",
          "role.snapshot",
          "role.apply",
          "role.request",
          "role.identity",
          "role.context",
          "machine",
          "callback",
          "rules",
          "message",
          "state",
          "persistence.tool",
          "persistence",
          "persistence.wal",
          "persistence.wal.inspection",
          "persistence.wal.store",
          "persistence.wal.recovery",
          "persistence.wal.index",
          "persistence.wal.format",
          "persistence.snapshot",
          "persistence.file",
          "layout",
          "log",
          "annotation");

  /**
   * The types that lower layers may refer to. Users know them by their packages, so they cannot
   * move down. References to them are exempt from the rules on cycles and layers.
   */
  private static final Set<String> USED_FROM_BELOW =
      Set.of(
          // What a state machine implements and gets.
          "api.CapturedFiles",
          "api.CapturedState",
          "api.Codec",
          "api.CommandContext",
          "api.DurableState",
          "api.Effect",
          "api.FileBackedState",
          "api.PreparedCommit",
          "api.StateMachine",
          // What clients implement, take and return.
          "api.MembershipOutcome",
          "api.Outcome",
          "api.RaftClient",
          "api.RaftGroup",
          "api.RaftRequestException",
          "api.RaftSession",
          "api.ReadConsistency",
          "api.ReadOutcome",
          "api.TransferOutcome",
          // What a member reports.
          "api.Explanation",
          "api.Leadership",
          "api.MemberProgress",
          "api.RaftHealth",
          "api.RaftStatus",
          "api.StoppedApplying",
          "api.WaitingEffects",
          // The settings of the roles.
          "role.NodeSettings",
          "role.SnapshotSettings",
          // The extension's handle and exception, which its parts implement and throw.
          "cluster.OperatorException",
          "cluster.RaftMember",
          // The entry points and exceptions of the journal.
          "journal.JournalMigration",
          "journal.JournalQueryException",
          "journal.RaftReadJournal",
          "journal.admin.JournalAdmin",
          "journal.admin.JournalAdminException",
          "journal.scaladsl.RaftReadJournal",
          // The handles of the test kit, which its engine fills.
          "testkit.Cluster",
          "testkit.Counters",
          "testkit.Determinism",
          "testkit.InvariantViolation",
          "testkit.MembersOperation",
          "testkit.Operation",
          "testkit.OperatorRequest",
          "testkit.Picture",
          "testkit.TransferOperation",
          "testkit.fullstack.Disk",
          "testkit.fullstack.Flight",
          "testkit.fullstack.Machine",
          "testkit.fullstack.Network",
          "testkit.fullstack.VirtualWorld");

  private static final DescribedPredicate<JavaClass> EXCEPTIONS =
      describe("types that are used from below", type -> USED_FROM_BELOW.contains(nameOf(type)));

  /**
   * Pekko's types. Annotations and marker interfaces are left out, because they have no behaviour.
   */
  private static final DescribedPredicate<JavaClass> PEKKO =
      resideInAPackage("org.apache.pekko..")
          .and(not(resideInAPackage("org.apache.pekko.annotation")))
          .and(not(type(DeadLetterSuppression.class)));

  /** The only Pekko types that a role needs in order to be a typed behaviour. */
  private static final Set<String> PEKKO_FOR_ROLES =
      Set.of(
          Behavior.class.getName(),
          ExtensibleBehavior.class.getName(),
          PostStop.class.getName(),
          Signal.class.getName(),
          TypedActorContext.class.getName(),
          Behaviors.class.getName());

  private static final Set<String> WAITING =
      Set.of("join", "get", "delayedExecutor", "orTimeout", "completeOnTimeout");

  /**
   * The methods that use real time, randomness or threads, keyed by the class that declares them.
   * Code that runs in simulations must use {@code TimeAndChance} or Pekko instead.
   */
  private static final Map<String, Set<String>> NONDETERMINISTIC =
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

  // Layers. Maven keeps the modules apart; these rules order the packages.

  @ArchTest
  static final ArchRule packages_form_no_cycle =
      slices()
          .matching(ROOT + "(**)")
          .should()
          .beFreeOfCycles()
          .ignoreDependency(alwaysTrue(), EXCEPTIONS);

  @ArchTest
  static void a_package_uses_only_the_layers_below_it(JavaClasses classes) {
    Set<String> upwards = new TreeSet<>();
    Set<String> unused = new TreeSet<>(USED_FROM_BELOW);
    for (JavaClass origin : classes.that(not(resideInAPackage(TESTKIT)))) {
      int layer = layerOf(origin.getPackageName());
      for (Dependency dependency : origin.getDirectDependenciesFromSelf()) {
        JavaClass target = dependency.getTargetClass().getBaseComponentType();
        if (target.getName().startsWith(ROOT) && layerOf(target.getPackageName()) < layer) {
          unused.remove(nameOf(target));
          if (!EXCEPTIONS.test(target)) {
            upwards.add(origin.getName() + " uses " + target.getName());
          }
        }
      }
    }
    assertThat(upwards).isEmpty();
    // Only the rule on cycles needs the exceptions inside these packages.
    unused.removeIf(name -> name.startsWith("testkit.") || name.startsWith("cluster."));
    assertThat(unused).as("the exceptions that are no longer needed").isEmpty();
  }

  private static String nameOf(JavaClass type) {
    return outermost(type).getName().replace(ROOT, "");
  }

  private static int layerOf(String packageName) {
    for (String name = packageName; name.startsWith(ROOT); name = parentOf(name)) {
      int layer = LAYERS.indexOf(name.substring(ROOT.length()));
      if (layer >= 0) {
        return layer;
      }
    }
    throw new AssertionError("give the package " + packageName + " its place in LAYERS");
  }

  private static String parentOf(String packageName) {
    return packageName.substring(0, packageName.lastIndexOf('.'));
  }

  @ArchTest
  static final ArchRule the_library_does_not_depend_on_the_server_or_the_tools =
      noClasses()
          .that()
          .resideOutsideOfPackages(SERVER_AND_TOOLS)
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage(SERVER_AND_TOOLS);

  @ArchTest
  static final ArchRule production_code_needs_no_test_kit =
      noClasses()
          .that()
          .resideOutsideOfPackage(TESTKIT)
          .should()
          .dependOnClassesThat()
          .resideInAPackage(TESTKIT);

  // Public and internal types.

  @ArchTest
  static final ArchRule no_public_api_type_is_in_an_internal_package =
      noClasses()
          .that(describe("are public API types", ArchitectureTest::isPublicApi))
          .should(
              be(describe("in an @InternalApi package", ArchitectureTest::isInInternalPackage)));

  @ArchTest
  static final ArchRule every_public_class_of_a_public_package_is_marked_stable_or_internal =
      classes()
          .that()
          .arePublic()
          .and()
          .areTopLevelClasses()
          .and(
              not(
                  describe(
                      "are in an @InternalApi package", ArchitectureTest::isInInternalPackage)))
          .should()
          .beAnnotatedWith(StableApi.class)
          .orShould()
          .beAnnotatedWith(InternalApi.class);

  @ArchTest
  static final ArchRule the_top_package_of_the_test_kit_holds_only_public_types =
      classes()
          .that()
          .resideInAPackage("io.pekkoraft.testkit")
          .and()
          .doNotHaveSimpleName("package-info")
          .should(
              be(
                  describe(
                      "public API types", type -> isPublicApiOrItsSuperclass(outermost(type)))));

  @ArchTest
  static void no_two_internal_classes_have_the_same_name(JavaClasses classes) {
    Map<String, List<String>> byName =
        classes.stream()
            .filter(type -> type.isTopLevelClass() && !isPublicApi(type))
            .filter(type -> !type.getSimpleName().equals("package-info"))
            .collect(groupingBy(JavaClass::getSimpleName, mapping(JavaClass::getName, toList())));
    assertThat(byName.values().stream().filter(names -> names.size() > 1)).isEmpty();
  }

  @ArchTest
  static final ArchRule every_package_is_null_marked =
      classes()
          .should(
              be(
                  describe(
                      "in a package whose package-info is @NullMarked",
                      type -> type.getPackage().isAnnotatedWith(NullMarked.class))));

  private static boolean isPublicApi(JavaClass type) {
    return type.isAnnotatedWith(StableApi.class) && !type.isAnnotatedWith(InternalApi.class);
  }

  private static boolean isPublicApiOrItsSuperclass(JavaClass type) {
    return isPublicApi(type)
        || (!type.isInterface()
            && type.getAllSubclasses().stream().anyMatch(ArchitectureTest::isPublicApi));
  }

  private static boolean isInInternalPackage(JavaClass type) {
    return type.getPackage().isAnnotatedWith(InternalApi.class);
  }

  private static JavaClass outermost(JavaClass type) {
    JavaClass element = type.getBaseComponentType();
    return element.getEnclosingClass().map(ArchitectureTest::outermost).orElse(element);
  }

  // Rules that let the code run on virtual time, and make a run reproducible from its seed.

  @ArchTest
  static final ArchRule decision_logic_does_not_depend_on_pekko =
      noClasses().that().resideInAnyPackage(DECISIONS).should().dependOnClassesThat(PEKKO);

  @ArchTest
  static final ArchRule roles_are_behaviours_that_touch_no_actor_context =
      noClasses()
          .that()
          .resideInAPackage("io.pekkoraft.role..")
          .should()
          .dependOnClassesThat(
              PEKKO.and(
                  not(
                      describe(
                          "needed by roles", type -> PEKKO_FOR_ROLES.contains(type.getName())))));

  /** On virtual time, a thread that blocks would wait for ever. */
  @ArchTest
  static final ArchRule simulated_code_is_given_its_clock_and_randomness_and_never_blocks =
      noClasses()
          .that()
          .resideInAnyPackage(DECISIONS)
          .or()
          .resideInAnyPackage(
              "io.pekkoraft.role..",
              "io.pekkoraft.message..",
              "io.pekkoraft.codec..",
              "io.pekkoraft.cluster..",
              "io.pekkoraft.coordination..",
              "io.pekkoraft.journal.group..",
              "io.pekkoraft.journal.placement..",
              "io.pekkoraft.journal.client..",
              "io.pekkoraft.journal.machine..",
              "io.pekkoraft.session..",
              "io.pekkoraft.singleton..",
              "io.pekkoraft.lease..")
          .should()
          .accessTargetWhere(
              describe(
                  "reads a clock, draws random numbers, starts a thread or blocks",
                  ArchitectureTest::isNondeterministic));

  /**
   * The methods in {@link #SHUFFLING} return collections whose iteration order differs between JVM
   * runs, so a seed would not reproduce a run.
   */
  @ArchTest
  static final ArchRule simulated_code_has_no_collections_in_random_order =
      noClasses()
          .that()
          .resideOutsideOfPackages(SERVER_AND_TOOLS)
          .and()
          .resideOutsideOfPackages("io.pekkoraft.tracing..", TESTKIT)
          .should()
          .accessTargetWhere(
              describe(
                  "makes an immutable set or map from a collection", ArchitectureTest::isShuffle));

  private static boolean isNondeterministic(JavaAccess<?> access) {
    AccessTarget target = access.getTarget();
    return NONDETERMINISTIC
        .getOrDefault(target.getOwner().getName(), Set.of())
        .contains(target.getName());
  }

  private static boolean isShuffle(JavaAccess<?> access) {
    AccessTarget target = access.getTarget();
    return SHUFFLING.contains(target.getOwner().getSimpleName() + "." + target.getName());
  }

  // Optional libraries, which may be missing from an application that embeds groups.

  @ArchTest
  static final ArchRule only_the_server_and_the_tools_need_pekko_http =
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
  static final ArchRule only_tracing_needs_opentelemetry =
      noClasses()
          .that()
          .resideOutsideOfPackage("io.pekkoraft.tracing..")
          .should()
          .dependOnClassesThat()
          .resideInAPackage("io.opentelemetry..");

  @ArchTest
  static final ArchRule only_the_store_of_the_journal_needs_rocksdb =
      noClasses()
          .that()
          .resideOutsideOfPackage("io.pekkoraft.journal.store")
          .should()
          .dependOnClassesThat()
          .resideInAPackage("org.rocksdb..");

  @ArchTest
  static final ArchRule only_a_projection_needs_pekko_projections =
      noClasses()
          .that()
          .resideOutsideOfPackage("io.pekkoraft.journal.projection")
          .and()
          .doNotHaveFullyQualifiedName("io.pekkoraft.journal.RaftProjection")
          .should()
          .dependOnClassesThat()
          .resideInAPackage("org.apache.pekko.projection..");

  @ArchTest
  static final ArchRule only_a_migration_from_or_to_jdbc_needs_the_jdbc_plugin =
      noClasses()
          .that()
          .doNotHaveFullyQualifiedName("io.pekkoraft.journal.migration.JdbcTables")
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage("org.apache.pekko.persistence.jdbc..", "slick..");

  // Safety.

  /**
   * A joint configuration needs two majorities, so code that counted the voters itself would be
   * wrong.
   */
  @ArchTest
  static final ArchRule only_configuration_computes_majorities =
      noClasses()
          .that()
          .resideOutsideOfPackages("io.pekkoraft.layout..", TESTKIT)
          .and()
          .areNotAssignableTo(Configuration.class)
          .should()
          .accessTargetWhere(
              describe("returns the voters or the size of a quorum", ArchitectureTest::isCount));

  @ArchTest
  static final ArchRule no_java_serialization =
      noClasses().should().dependOnClassesThat().areAssignableTo(ObjectInputStream.class);

  private static boolean isCount(JavaAccess<?> access) {
    AccessTarget target = access.getTarget();
    return target.getOwner().isEquivalentTo(Configuration.class)
        && Set.of("voters", "quorum").contains(target.getName());
  }
}
