package io.pekkoraft.cli;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueFactory;
import io.pekkoraft.cluster.OperatorException;
import io.pekkoraft.downing.actor.DowningSettings;
import io.pekkoraft.journal.JournalMigration;
import io.pekkoraft.journal.RaftJournal;
import io.pekkoraft.log.Printable;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * Runs a {@link JournalMigration} with an application's class path and configuration, but without
 * its actors.
 */
@InternalApi
@Command(
    name = "MigrateJournal",
    sortOptions = false,
    description =
        "Moves data into or out of the replicated journal. See docs/journal-migration.md.")
public final class MigrateJournal implements Callable<Integer> {
  private static final Duration READY_TIMEOUT = Duration.ofMinutes(10);
  private static final long PRINT_EVERY_NANOS = TimeUnit.SECONDS.toNanos(5);
  private static final String WITHOUT_LEASE =
      """
      pekko-raft.downing.mode = grant-only
      pekko.cluster.downing-provider-class = ""
      """;

  enum Action {
    IMPORT,
    EXPORT,
    UNLOCK,
    SERVE
  }

  @Parameters(
      paramLabel = "ACTION",
      description = "import, export, unlock (after an export), or serve (only run this member)")
  Action action = Action.SERVE;

  @Option(
      names = "--system",
      required = true,
      paramLabel = "NAME",
      description = "the name of the application's actor system")
  String name = "";

  @Option(
      names = "--journal",
      paramLabel = "ID",
      description = "the journal plugin to import from or export to, or none")
  String journal = "";

  @Option(
      names = "--snapshots",
      paramLabel = "ID",
      description = "the snapshot store to import from or export to, or none")
  String snapshots = "";

  @Option(
      names = "--states",
      paramLabel = "ID",
      description = "the durable-state store to import from or export to, or none")
  String states = "";

  @Option(
      names = "--query",
      paramLabel = "ID",
      description = "the read journal that lists the ids to import")
  @Nullable String query;

  @Option(names = "--ids", paramLabel = "FILE", description = "the ids to import, one on each line")
  @Nullable Path ids;

  @Option(
      names = "--allow-missing-ids",
      description = "continue if the source has no data for some of the listed ids")
  boolean allowMissingIds;

  @Option(
      names = "--skip-unreadable",
      description = "skip data that cannot be deserialized, if a later snapshot supersedes it")
  boolean skipUnreadable;

  @Option(
      names = "--tagger",
      paramLabel = "CLASS",
      description = "a BiFunction (persistence id, event or state) that returns the set of tags")
  @Nullable Class<?> tagger;

  @Option(names = "--no-tags", description = "declare that the application uses no tags")
  boolean noTags;

  @Option(
      names = {"-h", "--help"},
      usageHelp = true,
      description = "show this help")
  boolean help;

  private final Supplier<Config> configuration;
  private final PrintWriter out;
  private long printedAt;

  private MigrateJournal(Supplier<Config> configuration, PrintWriter out) {
    this.configuration = configuration;
    this.out = out;
  }

  public static void main(String[] arguments) {
    if (MigrateJournal.class.getResource("/io/pekkoraft/journal/RaftJournal.class") == null) {
      System.err.println(
          "MigrateJournal needs io.pekkoraft:pekko-raft-journal-plugin on the class path");
      System.exit(2);
    }
    System.exit(
        run(
            ConfigFactory::load,
            new PrintWriter(System.out, true, StandardCharsets.UTF_8),
            arguments));
  }

  /** Runs the command and returns its exit code. */
  public static int run(Supplier<Config> configuration, PrintWriter out, String... arguments) {
    return new CommandLine(new MigrateJournal(configuration, out))
        .setCaseInsensitiveEnumValuesAllowed(true)
        .setOut(out)
        .execute(arguments);
  }

  @Override
  public Integer call() {
    ActorSystem<Void> system = null;
    try {
      boolean copies = action == Action.IMPORT || action == Action.EXPORT;
      if (copies && List.of(journal, snapshots, states).contains("")) {
        throw OperatorException.configuration(
            "give --journal, --snapshots and --states, each with a plugin id or the word none.");
      }
      system =
          ActorSystem.create(
              Behaviors.empty(),
              name,
              withoutExit(withoutJoining(withOtherPlugins(configuration.get()))));
      act(system);
      return 0;
    } catch (OperatorException failure) {
      ("Failed: " + failure.getMessage()).lines().map(Printable::of).forEach(out::println);
      return failure.exitCode();
    } catch (ConfigException | ReflectiveOperationException wrong) {
      out.println("Failed: check the options and the configuration. " + wrong);
      return OperatorException.CONFIGURATION;
    } catch (Throwable unexpected) { // from a tagger, a serializer or the other plugin
      out.print("Failed: ");
      unexpected.printStackTrace(out);
      return OperatorException.FAILED;
    } finally {
      out.flush();
      if (system != null) {
        end(system);
      }
    }
  }

  /**
   * Terminates the system with a timeout, because Pekko 1.x can hang if a TLS handshake of its
   * remoting is in progress.
   */
  private static void end(ActorSystem<?> system) {
    long limitMillis = CoordinatedShutdown.get(system).totalTimeout().toMillis();
    system.terminate();
    CompletableFuture.anyOf(system.getWhenTerminated().toCompletableFuture())
        .completeOnTimeout(false, limitMillis, TimeUnit.MILLISECONDS)
        .join();
  }

  /**
   * Disables {@code exit-jvm}, so that Pekko cannot end the process with its own exit code, which
   * is 0 by default.
   */
  private static Config withoutExit(Config config) {
    String shutdown = "pekko.coordinated-shutdown.";
    ConfigValue off = ConfigValueFactory.fromAnyRef(false);
    Config changed = config.withValue(shutdown + "exit-jvm", off);
    for (String reason : config.getObject(shutdown + "reason-overrides").keySet()) {
      String path = shutdown + ConfigUtil.joinPath("reason-overrides", reason, "exit-jvm");
      changed = changed.withValue(path, off);
    }
    return changed;
  }

  /**
   * Keeps this process out of the Pekko Cluster, unless the members need the Cluster to find each
   * other. A process outside the Cluster would wait forever for a node lease, so this method also
   * disables that lease.
   */
  private static Config withoutJoining(Config config) {
    if (config.getString("pekko-raft.addresses.from").equals("cluster")) {
      return config;
    }
    Config outside =
        ConfigFactory.parseString("pekko.cluster.seed-nodes = []").withFallback(config);
    return DowningSettings.holdsLease(config)
        ? ConfigFactory.parseString(WITHOUT_LEASE).withFallback(outside)
        : outside;
  }

  /**
   * Lets the node start with other persistence plugins, because a migration needs them. A node
   * objects to them only if {@code pekko-raft.journal.enabled} was set by including {@code
   * pekko-raft-journal.conf}. So this method sets the same value again, and the value no longer has
   * that file as its origin.
   */
  private static Config withOtherPlugins(Config config) {
    String enabled = "pekko-raft.journal.enabled";
    return config.withValue(enabled, ConfigValueFactory.fromAnyRef(config.getBoolean(enabled)));
  }

  private void act(ActorSystem<?> system) throws ReflectiveOperationException {
    RaftJournal replicated = RaftJournal.get(system);
    if (action == Action.SERVE) {
      out.println("This member is running. Stop it when the migration has finished.");
      system.getWhenTerminated().toCompletableFuture().join();
      return;
    }
    JournalMigration migration = migration(system);
    out.println("Waiting for the members of the replicated journal.");
    try {
      replicated.whenReady(READY_TIMEOUT).toCompletableFuture().join();
    } catch (CompletionException notReady) {
      throw OperatorException.failed("the journal is not ready. " + notReady.getMessage());
    }
    if (action == Action.UNLOCK) {
      JournalMigration.unlock(system);
      out.println("The journal is unlocked.");
      return;
    }
    out.println("The replicated journal is ready. Connecting to the other plugins.");
    JournalMigration.Report report =
        action == Action.IMPORT ? migration.importAll() : migration.exportAll();
    out.printf(
        "Copied and compared %d events, %d ids with only deleted events, %d snapshots and %d"
            + " durable states.%n",
        report.events(), report.emptiedIds(), report.snapshots(), report.states());
    report.notes().forEach(note -> out.println("Note: " + Printable.of(note)));
  }

  @SuppressWarnings("unchecked") // a tagger with other type arguments fails at its first use
  private JournalMigration migration(ActorSystem<?> system) throws ReflectiveOperationException {
    JournalMigration migration =
        JournalMigration.of(system, journal, snapshots, states).onProgress(this::print);
    if (query != null) {
      migration.query(query);
    }
    if (ids != null) {
      migration.persistenceIdsFrom(ids);
    }
    if (allowMissingIds) {
      migration.allowMissingIds();
    }
    if (skipUnreadable) {
      migration.skipUnreadable();
    }
    if (tagger != null) {
      migration.tagger(
          (BiFunction<String, Object, Set<String>>) tagger.getConstructor().newInstance());
    } else if (noTags) {
      migration.tagger((id, value) -> Set.of());
    }
    return migration;
  }

  private void print(String step, long items) {
    long now = System.nanoTime();
    if (items == 0 || now - printedAt > PRINT_EVERY_NANOS) {
      out.println(items == 0 ? step : step + ": " + items);
      printedAt = now;
    }
  }
}
