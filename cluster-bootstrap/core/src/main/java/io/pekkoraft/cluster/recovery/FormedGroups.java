package io.pekkoraft.cluster.recovery;

import io.pekkoraft.cluster.formation.FormationActor;
import io.pekkoraft.cluster.formation.FormationEvent;
import io.pekkoraft.cluster.formation.FormationSerializer;
import io.pekkoraft.cluster.formation.Proposal;
import io.pekkoraft.log.GroupIdentity;
import io.pekkoraft.persistence.file.DirectoryStorage;
import io.pekkoraft.persistence.file.StoreDirectories;
import io.pekkoraft.persistence.wal.format.WalDamagedException;
import io.pekkoraft.persistence.wal.format.WalException;
import io.pekkoraft.persistence.wal.inspection.LogInspection;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads the identities of a stopped node's groups from its stored formation events. */
public final class FormedGroups {
  private FormedGroups() {}

  /**
   * Returns the identities of the groups in a data directory. A damaged log may yield only some of
   * them. Blocks.
   */
  public static List<GroupIdentity> in(Path dataDirectory) {
    List<GroupIdentity> groups = new ArrayList<>();
    try (DirectoryStorage files =
        DirectoryStorage.openExisting(dataDirectory.resolve(StoreDirectories.JOURNAL))) {
      LogInspection log = LogInspection.of(files);
      for (LogInspection.PersistenceId id : ids(log)) {
        if (FormationActor.isPersistenceId(id.id())) {
          proposals(log, id.id()).forEach(proposal -> groups.add(proposal.group()));
        }
      }
    } catch (IOException | WalException ruined) {
      // Damage is ignored, because it may be the very reason why this directory is being replaced.
    }
    return groups;
  }

  private static List<LogInspection.PersistenceId> ids(LogInspection log) throws IOException {
    try {
      return log.verify().ids();
    } catch (WalDamagedException damage) {
      return log.salvageAll(damage).ids();
    }
  }

  /**
   * @param formation a persistence id of a {@link FormationActor}
   */
  static List<Proposal> proposals(LogInspection log, String formation) throws IOException {
    FormationSerializer serializer = new FormationSerializer();
    List<Proposal> proposals = new ArrayList<>();
    log.replay(
        formation,
        0,
        event -> {
          Proposal proposal = proposal(serializer.fromBinary(event.payload(), event.manifest()));
          if (proposal != null) {
            proposals.add(proposal);
          }
        });
    return proposals;
  }

  private static @Nullable Proposal proposal(Object event) {
    if (event instanceof FormationEvent.Promised promised) {
      return promised.proposal();
    }
    if (event instanceof FormationEvent.Formed formed) {
      return formed.proposal();
    }
    return event instanceof FormationEvent.Joins joins ? joins.proposal() : null;
  }
}
