package io.pekkoraft.cluster.member;

import io.pekkoraft.api.RaftStatus.Role;
import io.pekkoraft.cluster.directory.DataDirectory;
import io.pekkoraft.cluster.directory.DeletionFile;
import io.pekkoraft.cluster.directory.GrowthMark;
import io.pekkoraft.cluster.formation.FormationActor;
import io.pekkoraft.cluster.formation.Identity;
import io.pekkoraft.cluster.remote.RemoteAdmin;
import io.pekkoraft.cluster.remote.RemoteAnswer;
import io.pekkoraft.cluster.remote.RemoteQuestion;
import io.pekkoraft.log.GroupIdentity;
import io.pekkoraft.observe.GroupLogs;
import io.pekkoraft.persistence.JournalEraser;
import io.pekkoraft.persistence.JournalSettings;
import io.pekkoraft.time.Termination;
import io.pekkoraft.time.TimeAndChance;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.Done;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Deletes the data that this process holds for stopped groups, one group at a time. A deletion
 * first checks that no other process still runs the group and lists this member in its
 * configuration. It then marks the group as deleted in the data directory, removes its files, and
 * erases its logs. The steps after the mark are idempotent, and are repeated after a crash.
 * Thread-safe.
 */
public final class GroupDeletions {
  private static final Logger LOG = LoggerFactory.getLogger(GroupDeletions.class);

  /**
   * How long to wait for another process. A running one answers within a second, even if it is
   * busy.
   */
  private static final Duration ANSWERS_WITHIN = Duration.ofSeconds(3);

  private final ProcessContext here;
  private final DataDirectory data;

  /** When this process last deleted each group, by the monotonic clock. */
  private final Map<String, Long> deletedAtNanos = new ConcurrentHashMap<>();

  /** The last queued disk operation. The next one starts when this one has succeeded or failed. */
  private CompletionStage<?> last = CompletableFuture.completedFuture(Done.done());

  public GroupDeletions(ProcessContext here, DataDirectory data) {
    this.here = here;
    this.data = data;
  }

  /** Finishes, in the background, the deletions that an earlier process has left unfinished. */
  public void resume() {
    for (String group : data.unfinishedDeletions().keySet()) {
      var unused =
          enqueue(() -> finish(group))
              .exceptionally(failure -> {
                LOG.warn(
                    "{}: the rest of the deleted group could not be removed; the next start of"
                        + " the process tries again: {}",
                    group,
                    failure.toString());
                return Done.done();
              });
    }
  }

  /**
   * Deletes a stopped group. The caller must not start the group until the result is complete.
   *
   * @param ranHere whether the group has run in this process. If it has, its members' addresses are
   *     known
   * @param marked called as soon as the group counts as deleted, on a thread that may block
   */
  public CompletionStage<Done> delete(String group, boolean ranHere, Runnable marked) {
    Set<String> others = new TreeSet<>(here.book().addresses().values());
    others.remove(here.address());
    return requireNotInUse(data.identity(group), others)
        .thenCompose(unused ->
            enqueue(() -> {
              if (others.isEmpty() || !ranHere) {
                requireNotGrown(group);
              }
              data.markDeleted(group);
              deletedAtNanos.put(group, nowNanos());
              marked.run();
              return finish(group).thenCompose(done -> prepareSuccessor(group));
            }));
  }

  /**
   * Whether the group was deleted within the given time. Deletions before a restart do not count.
   */
  public boolean hasDeletedWithin(String group, Duration time) {
    Long at = deletedAtNanos.get(group);
    return at != null && Duration.ofNanos(nowNanos() - at).compareTo(time) <= 0;
  }

  private long nowNanos() {
    return TimeAndChance.of(here.system()).monotonicNanos();
  }

  // --- the other processes

  /**
   * Fails if the group still runs in another process whose configuration lists this member. A
   * process that does not answer is ignored, because it may be gone permanently.
   */
  private CompletionStage<?> requireNotInUse(Identity member, Set<String> others) {
    RemoteAdmin admin = RemoteAdmin.of(here.system());
    RemoteQuestion question = new RemoteQuestion.Status(member.group());
    List<CompletableFuture<?>> checks = new ArrayList<>();
    for (String process : others) {
      checks.add(
          admin
              .ask(process, question, ANSWERS_WITHIN)
              .handle((answer, silent) -> requireNotCountedOn(member, answer))
              .toCompletableFuture());
    }
    return CompletableFuture.allOf(checks.toArray(CompletableFuture[]::new));
  }

  private static Done requireNotCountedOn(Identity member, @Nullable RemoteAnswer answer) {
    if (answer instanceof RemoteAnswer.Status other
        && other.status().role() != Role.FAILED // a stopped member reports FAILED
        && !other.status().removed()
        && other.status().configuration().has(member.node(), member.incarnation())) {
      throw new IllegalStateException(
          ("the group '%s' is not deleted: it still runs on '%s', which has '%s' as a member. Stop"
                  + " the group on all members first, or remove this member from it")
              .formatted(member.group(), other.status().node(), member.node()));
    }
    return Done.done();
  }

  /**
   * Rejects the deletion if this node founded the group alone, and other members have joined since.
   * This process cannot ask those members, because their addresses are only in the log. Blocks.
   */
  private void requireNotGrown(String group) {
    if (new GrowthMark(data.files(), group).isSet()) {
      throw new IllegalStateException(
          ("the group '%s' is not deleted: it has other members, and this process cannot ask them"
                  + " before it has read their addresses from the log. Start the group, wait until"
                  + " its status lists the members, stop it, and then delete it")
              .formatted(group));
    }
  }

  // --- the disk

  private interface DiskWork {
    CompletionStage<Done> begin() throws IOException;
  }

  private synchronized CompletionStage<Done> enqueue(DiskWork work) {
    CompletionStage<Done> next = after(last.handle((done, failure) -> Done.done()), work);
    last = next;
    return next;
  }

  private CompletionStage<Done> after(CompletionStage<?> before, DiskWork work) {
    return before.thenComposeAsync(
        done -> {
          try {
            return work.begin();
          } catch (IOException failed) {
            return CompletableFuture.failedFuture(failed);
          }
        },
        here.mayBlock());
  }

  private CompletionStage<Done> finish(String group) throws IOException {
    data.removeDeletedFiles(group);
    DeletionFile deletion = Objects.requireNonNull(data.unfinishedDeletions().get(group));
    return after(
        erase(persistenceIds(data.identity(group), deletion.logsLeft())),
        () -> {
          data.logsErased(group, deletion);
          GroupLogs.of(here.system())
              .log(LOG, Level.INFO, group, group + ": this process's data of the group is deleted");
          return CompletableFuture.completedFuture(Done.done());
        });
  }

  /**
   * Returns all persistence ids that the deleted members may have used. The group's next member in
   * this process uses different ids.
   */
  private static Set<String> persistenceIds(Identity node, List<Long> incarnations) {
    String founder =
        JournalSettings.persistenceId(
            new GroupIdentity(node.cluster(), node.group(), 0), node.node());
    Set<String> ids = new LinkedHashSet<>();
    for (long incarnation : incarnations) {
      String later = founder + JournalSettings.suffix(incarnation);
      ids.add(founder);
      ids.add(later);
      ids.addAll(FormationActor.persistenceIdsBeside(later));
    }
    return ids;
  }

  private CompletionStage<Done> erase(Set<String> ids) {
    ExtendedActorSystem system = (ExtendedActorSystem) Adapter.toClassic(here.system());
    String journal = here.configuration().journalPlugin();
    String snapshots = here.configuration().snapshotPlugin();
    CompletionStage<Done> erased = CompletableFuture.completedFuture(Done.done());
    for (String id : ids) {
      erased =
          erased.thenCompose(done -> untilEnd(JournalEraser.erase(system, journal, snapshots, id)));
    }
    return erased;
  }

  /** Fails the stage if the actor system terminates without having started its actor. */
  private CompletionStage<Done> untilEnd(CompletionStage<Done> erasing) {
    CompletableFuture<Done> erased = erasing.toCompletableFuture();
    Runnable end =
        Termination.atLatest(
            here.system(),
            () ->
                erased.completeExceptionally(
                    new IllegalStateException("the actor system is ending")));
    var unused = erased.whenComplete((done, failure) -> end.run());
    return erased;
  }

  /**
   * Tells the write-ahead log that the persistence ids of the group's next member are unused. If
   * the log is damaged, it would otherwise reject those ids, because it may have lost their data.
   * This step is not repeated after a crash, because the ids may be in use by then.
   */
  private CompletionStage<Done> prepareSuccessor(String group) {
    String journal = here.configuration().journalPlugin();
    return RejoinPreparation.declareUnused(here.system(), journal, data.identity(group))
        .thenApply(unused -> Done.done());
  }
}
