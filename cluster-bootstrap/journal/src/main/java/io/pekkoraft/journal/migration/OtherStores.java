package io.pekkoraft.journal.migration;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import io.pekkoraft.cluster.OperatorException;
import io.pekkoraft.cluster.config.Library;
import io.pekkoraft.journal.JournalMigration;
import io.pekkoraft.journal.RaftJournal;
import io.pekkoraft.journal.plugin.Payloads;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.persistence.Persistence;
import org.apache.pekko.persistence.query.PersistenceQuery;
import org.apache.pekko.persistence.query.javadsl.CurrentPersistenceIdsQuery;
import org.apache.pekko.persistence.state.DurableStateStoreRegistry;
import org.apache.pekko.persistence.state.javadsl.DurableStateUpdateStore;
import org.apache.pekko.stream.javadsl.StreamConverters;
import org.jspecify.annotations.Nullable;

/**
 * Opens the plug-ins that a migration copies from or to. pekko-persistence-jdbc is accessed with
 * SQL, and all other plug-ins through Pekko's interfaces.
 */
final class OtherStores implements AutoCloseable {
  private static final String JDBC = "org.apache.pekko.persistence.jdbc.";
  private static final String BINDINGS = "event-adapter-bindings";

  /**
   * The oldest supported version of pekko-persistence-jdbc. Older versions are incompatible,
   * because Slick 3.5 changed the type of its database object.
   */
  private static final Library JDBC_PLUGIN =
      new Library(
          "pekko-persistence-jdbc",
          "1.1.0",
          JDBC + "db.SlickDatabase",
          "slick.jdbc.JdbcBackend$JdbcDatabaseDef",
          null);

  private final MigrationPlan plan;
  private final boolean isImport;
  private final RaftReader raft;
  private final ExtendedActorSystem system;
  private final Consumer<String> notes;
  private final UnreadableItems unreadable;
  private final List<JdbcTables> databases = new ArrayList<>();
  private @Nullable OtherStore snapshots;

  OtherStores(MigrationPlan plan, boolean isImport, RaftReader raft, Consumer<String> notes) {
    this.plan = plan;
    this.isImport = isImport;
    this.raft = raft;
    this.system = (ExtendedActorSystem) plan.system().classicSystem();
    this.notes = notes;
    this.unreadable =
        new UnreadableItems(isImport, plan.skipsUnreadable(), this::newestSnapshot, notes);
  }

  private OptionalLong newestSnapshot(String persistenceId) {
    return snapshots == null ? OptionalLong.empty() : snapshots.highest(persistenceId);
  }

  OtherStore events(String id) {
    Config plugin = section(id);
    String own = RaftJournal.JOURNAL_PLUGIN_ID;
    requireAdapters(isImport ? id : own, isImport ? own : id);
    if (isJdbc(plugin, "dao", "journal.dao.DefaultJournalDao")) {
      return new JdbcEvents(tables(id, "event_journal"));
    }
    Persistence persistence = Persistence.get(system);
    ActorRef journal =
        persistence.journalFor(id, ConfigFactory.parseString(BINDINGS + " = null").atPath(id));
    if (hasAdapters(persistence.configFor(journal))) {
      throw OperatorException.refused(
          id
              + " is already running with its event adapters, which would change the events."
              + " Migrate in an actor system that does not use it or start it automatically.");
    }
    return new PluginEvents(
        new PluginActor(system, journal),
        isImport ? eventIds(id) : raft.eventIds()::forEach,
        tagger(id),
        isImport ? new EventTimes(plan, notes)::dated : events -> events,
        unreadable);
  }

  OtherStore snapshots(String id) {
    snapshots = openSnapshots(id);
    return snapshots;
  }

  private OtherStore openSnapshots(String id) {
    Config plugin = section(id);
    if (isJdbc(plugin, "dao", "snapshot.dao.DefaultSnapshotDao")) {
      return new JdbcSnapshots(tables(id, "snapshot"));
    }
    boolean followsEvents = plan.ids() == null && !plan.journal().equals(JournalMigration.NONE);
    Iterable<String> ids =
        !isImport ? raft.snapshotIds() : followsEvents ? raft.eventIds() : listedIds(id);
    ActorRef store = Persistence.get(system).snapshotStoreFor(id, ConfigFactory.empty());
    return new PluginSnapshots(
        new PluginActor(system, store), withoutRepetitions(ids), payloads(), unreadable);
  }

  @SuppressWarnings("unchecked") // the store holds objects of any type
  OtherStore states(String id) {
    Config plugin = section(id);
    if (isJdbc(plugin, "class", "state.JdbcDurableStateStoreProvider")) {
      return new JdbcStates(tables(id, "durable_state"));
    }
    DurableStateUpdateStore<Object> store =
        DurableStateStoreRegistry.get(system)
            .getDurableStateStoreFor(DurableStateUpdateStore.class, id);
    return new PluginStates(
        store,
        withoutRepetitions(isImport ? listedIds(id) : raft.stateIds()),
        tagger(id),
        payloads());
  }

  private BlockingPayloads payloads() {
    return new BlockingPayloads(new Payloads(system));
  }

  private Config section(String id) {
    Config all = system.settings().config();
    if (id.isBlank()
        || !all.hasPath(id + ".class")
        || all.getString(id + ".class").matches("io\\.pekkoraft\\.journal\\.(plugin|query)\\..*")) {
      throw OperatorException.configuration(
          "'"
              + id
              + "' is not the id of another plugin. Check the id, and that the plugin's"
              + " library and settings are on the class path.");
    }
    return all.getConfig(id);
  }

  private static boolean isJdbc(Config plugin, String key, String name) {
    return plugin.hasPath(key) && plugin.getString(key).equals(JDBC + name);
  }

  private JdbcTables tables(String id, String table) {
    JDBC_PLUGIN.require("an import or export", system.dynamicAccess().classLoader());
    JdbcTables tables;
    try {
      tables = new JdbcTables(plan.system(), section(id), table);
    } catch (ConfigException | IllegalArgumentException wrong) {
      throw OperatorException.configuration(
          "the database settings of "
              + id
              + " are wrong or incomplete. If the application does not use this plugin, write none"
              + " in its place as the plugin id. "
              + wrong.getMessage());
    }
    databases.add(tables);
    tables.check(id);
    return tables;
  }

  private void requireAdapters(String source, String target) {
    Config all = system.settings().config();
    if (hasAdapters(all.getConfig(source)) && !hasAdapters(all.getConfig(target))) {
      throw OperatorException.configuration(
          "events are copied as they are stored, so they still need their adapters. Copy"
              + " event-adapters and "
              + BINDINGS
              + " from "
              + source
              + " to "
              + target
              + ".");
    }
  }

  private static boolean hasAdapters(Config plugin) {
    return plugin.hasPath(BINDINGS) && !plugin.getObject(BINDINGS).isEmpty();
  }

  private BiFunction<String, Object, Set<String>> tagger(String plugin) {
    if (isImport && plan.tagger() == null) {
      throw OperatorException.configuration(
          plugin
              + " does not show its tags. Give a tagger (--tagger), or say that there are"
              + " none (--no-tags).");
    }
    return Objects.requireNonNullElse(plan.tagger(), (id, value) -> Set.of());
  }

  private Consumer<Consumer<String>> eventIds(String plugin) {
    String query = plan.query();
    if (query == null || plan.ids() != null) {
      return withoutRepetitions(listedIds(plugin));
    }
    CurrentPersistenceIdsQuery journal =
        PersistenceQuery.get(system).getReadJournalFor(CurrentPersistenceIdsQuery.class, query);
    return receiver -> {
      try (Stream<String> ids =
          journal.currentPersistenceIds().runWith(StreamConverters.asJavaStream(), system)) {
        ids.forEach(receiver);
      }
    };
  }

  private Iterable<String> listedIds(String plugin) {
    ListedIds ids = plan.ids();
    if (ids == null) {
      throw OperatorException.configuration(
          plugin
              + " cannot list its persistence ids. Give a list (--ids), or name the journal's"
              + " query plugin (--query).");
    }
    return ids.ids();
  }

  private static Consumer<Consumer<String>> withoutRepetitions(Iterable<String> ids) {
    return receiver -> {
      AtomicReference<String> previous = new AtomicReference<>("");
      ids.forEach(id -> {
        if (!id.equals(previous.getAndSet(id))) {
          receiver.accept(id);
        }
      });
    };
  }

  @Override
  public void close() {
    for (JdbcTables database : databases) {
      database.close();
    }
  }
}
