package io.pekkoraft.cluster.member;

import io.pekkoraft.cluster.directory.DataDirectory;
import io.pekkoraft.cluster.directory.GroupDirectory;
import io.pekkoraft.cluster.formation.FormationActor;
import io.pekkoraft.cluster.formation.Identity;
import io.pekkoraft.log.GroupIdentity;
import io.pekkoraft.persistence.JournalSettings;
import io.pekkoraft.persistence.wal.WalStores;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Prepares the disk for a new member after the old one has lost data that it had acknowledged. It
 * sets the old member's files aside, and makes the log writable again.
 */
final class RejoinPreparation {
  private static final Logger LOG = LoggerFactory.getLogger(RejoinPreparation.class);

  private RejoinPreparation() {}

  /**
   * Prepares the disk. The old member must have stopped completely. Blocks.
   *
   * @return a stage that completes with the new member's directory once its log can be used
   * @throws IOException if the disk fails
   * @throws RuntimeException if the disk needs an operator's attention
   */
  static CompletionStage<GroupDirectory> prepare(
      ActorSystem<?> system, String journal, DataDirectory data, String group) throws IOException {
    GroupDirectory directory = data.replaceMember(group);
    List<String> setAside = data.setAside(group);
    if (!setAside.isEmpty()) {
      LOG.warn(
          "{}: the old member's data is set aside in {}: {}. Delete it when the member votes"
              + " again and you have checked that the group has the writes that you need",
          group,
          data.path(),
          setAside);
    }
    WalStores stores = WalStores.get(Adapter.toClassic(system));
    stores.replaceDamaged(journal);
    Identity member = directory.identity();
    List<String> ids = new ArrayList<>(persistenceIds(member, true));
    // If the group is new, this member becomes a founder, and the persistence id of a founder's log
    // has no incarnation suffix. That id must be declared unused before the formation actor's id,
    // because a crash between the two must lead to another preparation. The preparation is repeated
    // only if the write-ahead log still rejects the formation actor's id.
    if (directory.mayBeFirst() && stores.isOnlySuspected(journal, logId(member))) {
      ids.add(0, logId(member));
    }
    return declareUnused(system, journal, ids).thenApply(done -> directory);
  }

  /**
   * Tells the write-ahead log that a new member's persistence ids are unused. A damaged log would
   * otherwise reject these ids, because it may have lost their events.
   */
  static CompletionStage<?> declareUnused(ActorSystem<?> system, String journal, Identity now) {
    return declareUnused(system, journal, persistenceIds(now, true));
  }

  static CompletionStage<?> declareUnused(ActorSystem<?> system, String journal, List<String> ids) {
    WalStores stores = WalStores.get(Adapter.toClassic(system));
    CompletionStage<?> declared = CompletableFuture.completedFuture(Done.done());
    for (String id : ids) {
      declared = declared.thenCompose(done -> stores.neverUsed(journal, id));
    }
    return declared;
  }

  /**
   * Returns the persistence ids of a member's formation and of its log.
   *
   * @param hasOwnIds true if the member needs ids of its own, because an earlier member with the
   *     same node id has used the journal
   */
  static List<String> persistenceIds(Identity member, boolean hasOwnIds) {
    return List.of(
        FormationActor.persistenceId(member, hasOwnIds),
        logId(member) + (hasOwnIds ? JournalSettings.suffix(member.incarnation()) : ""));
  }

  private static String logId(Identity member) {
    GroupIdentity group = new GroupIdentity(member.cluster(), member.group(), 0);
    return JournalSettings.persistenceId(group, member.node());
  }
}
