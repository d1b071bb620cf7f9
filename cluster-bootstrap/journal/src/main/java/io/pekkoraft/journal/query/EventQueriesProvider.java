package io.pekkoraft.journal.query;

import com.typesafe.config.Config;
import io.pekkoraft.journal.RaftReadJournal;
import io.pekkoraft.journal.client.JournalClients;
import io.pekkoraft.journal.group.JournalGroup;
import io.pekkoraft.journal.plugin.CopiedSection;
import io.pekkoraft.journal.plugin.Payloads;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.persistence.Persistence;
import org.apache.pekko.persistence.query.ReadJournalProvider;

/** Creates the read journals. Pekko finds this class in the plug-in's configuration. */
public final class EventQueriesProvider implements ReadJournalProvider {
  private final Persistence persistence;
  private final EventQueries queries;

  public EventQueriesProvider(ExtendedActorSystem system, Config section, String path) {
    CopiedSection.require(system, section, path);
    QuerySettings settings = QuerySettings.of(section);
    JournalClients clients = JournalGroup.of(Adapter.toTyped(system)).clients();
    this.persistence = Persistence.get(system);
    this.queries =
        new EventQueries(
            clients,
            new JournalPages(clients, settings, system.dispatcher()),
            new EventDecoder(
                new Payloads(system), persistence.adaptersFor(section.getString("write-plugin"))));
  }

  @Override
  public RaftReadJournal javadslReadJournal() {
    return new RaftReadJournal(queries, persistence);
  }

  @Override
  public io.pekkoraft.journal.scaladsl.RaftReadJournal scaladslReadJournal() {
    return new io.pekkoraft.journal.scaladsl.RaftReadJournal(queries, persistence);
  }
}
