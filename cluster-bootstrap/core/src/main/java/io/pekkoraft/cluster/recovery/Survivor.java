package io.pekkoraft.cluster.recovery;

import io.pekkoraft.cluster.OperatorException;
import io.pekkoraft.cluster.address.Incarnation;
import io.pekkoraft.cluster.directory.DataDirectory;
import io.pekkoraft.cluster.directory.DeletionFile;
import io.pekkoraft.cluster.directory.DirectoryRewrite;
import io.pekkoraft.cluster.directory.IdentityFile;
import io.pekkoraft.cluster.directory.IncarnationsFile;
import io.pekkoraft.cluster.directory.LocalDirectory;
import io.pekkoraft.cluster.directory.LocalNode;
import io.pekkoraft.cluster.directory.VolumeSwap;
import io.pekkoraft.cluster.formation.FormationActor;
import io.pekkoraft.cluster.formation.Proposal;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.GroupIdentity;
import io.pekkoraft.log.JournalEvent.Founded;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.log.LogPosition;
import io.pekkoraft.log.Member;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.log.SnapshotDescriptor;
import io.pekkoraft.persistence.JournalSettings;
import io.pekkoraft.persistence.RecoveredLog;
import io.pekkoraft.persistence.file.DirectoryInUseException;
import io.pekkoraft.persistence.file.DirectoryStorage;
import io.pekkoraft.persistence.file.DurableText;
import io.pekkoraft.persistence.file.Storage;
import io.pekkoraft.persistence.tool.LogOwner;
import io.pekkoraft.persistence.tool.StoredLog;
import io.pekkoraft.persistence.wal.format.WalException;
import io.pekkoraft.persistence.wal.inspection.LogInspection;
import io.pekkoraft.state.LogRecovery;
import io.pekkoraft.state.NodeState;
import io.pekkoraft.state.RaftEvent;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BinaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * A read-only view of the groups in a stopped node's data directory, or in a copy of it. The
 * directory is locked until this object is closed.
 */
public final class Survivor implements AutoCloseable {
  /** Stands for an incarnation that cannot be read from any file. */
  private static final long UNKNOWN = 0;

  private static final String NO_COMMANDS = "a witness has no commands";

  private static final String CONTRADICTED =
      "a majority has contradicted its results, so only its log counts. If its state is the right"
          + " one, name this directory alone";

  private final Path path;
  private final DirectoryStorage files;
  private final LocalNode owner;
  private final List<Part> parts;

  /**
   * The data that a survivor has for one group.
   *
   * @param owner the node to which the data belongs
   * @param incarnation the incarnation of the member
   * @param founded the group's initial configuration
   * @param entries all readable entries. For a damaged log, they may include entries that the
   *     member had truncated
   * @param former true if the member has been replaced by another in this directory
   * @param whole false if the data is damaged or lacks acknowledged entries. The member could then
   *     not take part if it were started
   * @param defect the reason why the group cannot be recovered from this data alone, or null
   */
  public record Part(
      LocalNode owner,
      GroupIdentity group,
      long incarnation,
      Configuration founded,
      NodeState state,
      List<LogEntry> entries,
      SurvivingSnapshots snapshots,
      boolean former,
      boolean whole,
      @Nullable String defect) {
    /**
     * Whether the group's incarnation is known. If not, the data may belong to any group of this
     * name.
     */
    boolean knowsGroup() {
      return group.incarnation() != UNKNOWN;
    }

    /** Returns the position of the newest readable entry, even if it follows a gap. */
    LogPosition newest() {
      return defect == null
          ? last()
          : entries.stream()
              .map(LogEntry::position)
              .reduce(last(), BinaryOperator.maxBy(LogPosition::compareTo));
    }

    /**
     * Whether the state before the log's first entry is in the state machine's own database (its
     * store), and not in a snapshot file. Such a log cannot be used without that store.
     */
    boolean needsStore() {
      SnapshotDescriptor snapshot = state.snapshot();
      if (snapshot == null || snapshot.hasState()) {
        return false;
      }
      boolean isBeforeAdmission = snapshot.configuration().member(id()) == null;
      return isBeforeAdmission ? !NO_COMMANDS.equals(defect) : isCommit(snapshot, id());
    }

    /**
     * Returns this part as seen by a recovery that uses another node's store. The result has a
     * defect if this part needs its own store.
     */
    Part withoutStore() {
      String why =
          "its log depends on its own store, but the recovery uses another node's. A store outside"
              + " the data directory counts only if its node is named first";
      return needsStore() && defect == null
          ? new Part(
              owner, group, incarnation, founded, state, entries, snapshots, former, whole, why)
          : this;
    }

    boolean isContradicted() {
      return snapshots.areContradicted(former);
    }

    /** Returns this part with a defect if a majority has contradicted its state. */
    Part withoutContradictedState() {
      return isContradicted()
          ? new Part(
              owner,
              group,
              incarnation,
              founded,
              state,
              entries,
              snapshots,
              former,
              whole,
              CONTRADICTED)
          : this;
    }

    /** Whether {@link #withoutContradictedState} has excluded this part's snapshots and store. */
    boolean isStateExcluded() {
      return CONTRADICTED.equals(defect);
    }

    NodeId id() {
      return owner.id();
    }

    public LogPosition last() {
      return state.log().last();
    }
  }

  private Survivor(Path path, DirectoryStorage files, LocalNode owner, List<Part> parts) {
    this.path = path;
    this.files = files;
    this.owner = owner;
    this.parts = parts;
  }

  /**
   * @param err receives a line about any data that cannot be used
   * @throws OperatorException if the path is not a data directory, or is in use
   * @throws IOException if the directory cannot be read
   */
  public static Survivor open(Path directory, PrintStream err) throws IOException {
    Path path = LocalDirectory.requireUnambiguous(directory);
    DirectoryStorage files;
    try {
      VolumeSwap.finishInterrupted(path);
      files = DirectoryStorage.openExisting(path);
    } catch (DirectoryInUseException used) {
      throw OperatorException.refused(path + " is in use: stop that process first");
    } catch (NoSuchFileException missing) {
      throw OperatorException.configuration(path + " does not exist");
    }
    boolean opened = false;
    try {
      DirectoryRewrite.requireFinished(path, files);
      List<StoredLog> logs = StoredLog.in(path, Survivor::founded, err);
      LocalNode owner = owner(path, files, logs, err);
      Survivor survivor = new Survivor(path, files, owner, parts(path, files, owner, logs, err));
      opened = true;
      return survivor;
    } catch (WalException unusable) {
      throw OperatorException.refused(path + " cannot be read: " + unusable.getMessage());
    } finally {
      if (!opened) {
        files.close();
      }
    }
  }

  /** Reconstructs a log's lost {@code Founded} record from the member's formation events. */
  private static Founded founded(String id, LogInspection log) throws IOException {
    LogOwner owner = LogOwner.of(id);
    NodeId node = NodeId.of(owner.node());
    for (String formation : FormationActor.persistenceIdsBeside(id)) {
      List<Proposal> proposals = FormedGroups.proposals(log, formation);
      if (!proposals.isEmpty()) {
        Proposal first = proposals.get(0);
        return new Founded(first.group(), node, UNKNOWN, first.configuration());
      }
    }
    GroupIdentity any = new GroupIdentity(owner.cluster(), JournalSettings.groupOf(id), UNKNOWN);
    return new Founded(
        any, node, UNKNOWN, new Configuration(List.of(new Member(node, UNKNOWN, ""))));
  }

  /** Reads the directory's owner from IDENTITY or, if that file is unreadable, from the logs. */
  private static LocalNode owner(
      Path path, DirectoryStorage files, List<StoredLog> logs, PrintStream err) throws IOException {
    try {
      return IdentityFile.read(DurableText.read(files, DataDirectory.IDENTITY));
    } catch (NoSuchFileException | IllegalArgumentException unreadable) {
      if (logs.isEmpty()) {
        throw OperatorException.configuration(
            "%s is not a node's data directory: its file %s %s"
                .formatted(
                    path,
                    DataDirectory.IDENTITY,
                    unreadable instanceof IOException
                        ? "is missing"
                        : "is damaged: " + unreadable.getMessage()));
      }
      Founded founded = logs.get(0).log().founded();
      boolean isWitness = logs.stream().anyMatch(log -> isOfWitness(log.log()));
      err.println(
          path + ": the owner is read from the log, as " + DataDirectory.IDENTITY + " is unusable");
      return new LocalNode(founded.group().cluster(), founded.node(), UNKNOWN, isWitness);
    }
  }

  private static boolean isOfWitness(RecoveredLog log) {
    SnapshotDescriptor snapshot = log.newestSnapshot();
    boolean hasNoState =
        snapshot != null && !snapshot.hasState() && !isCommit(snapshot, log.founded().node());
    return hasNoState || entries(log).stream().anyMatch(LogEntry::lacksPayload);
  }

  /**
   * Whether the descriptor refers to state that the member has committed to its own store. Such a
   * descriptor names no snapshot file. A witness's descriptor names no file either, so this method
   * also checks that the member is not a witness.
   */
  private static boolean isCommit(SnapshotDescriptor snapshot, NodeId of) {
    Member member = snapshot.configuration().member(of);
    return !snapshot.hasState() && member != null && !member.witness();
  }

  private static List<Part> parts(
      Path path, DirectoryStorage files, LocalNode owner, List<StoredLog> logs, PrintStream err)
      throws IOException {
    Map<String, Long> incarnations = Map.of();
    long ownerIs = owner.incarnation();
    try {
      incarnations = IncarnationsFile.read(files);
    } catch (IllegalArgumentException damaged) {
      err.println(path + ": " + IncarnationsFile.NAME + " is damaged: " + damaged.getMessage());
      ownerIs = UNKNOWN;
    }
    Map<String, DeletionFile> deletions = DeletionFile.readAll(files);
    List<Part> parts = new ArrayList<>();
    Map<String, SurvivingSnapshots> ofGroups = new HashMap<>();
    for (StoredLog stored : logs) {
      Founded founded = stored.log().founded();
      String group = founded.group().group();
      long present = incarnations.getOrDefault(group, ownerIs);
      DeletionFile deletion = deletions.get(group);
      if (deletion != null && deletion.covers(stored.persistenceId(), present)) {
        continue;
      }
      long own = founded.nodeIncarnation();
      boolean former = own != present && own != UNKNOWN && present != UNKNOWN;
      SurvivingSnapshots snapshots = ofGroups.get(group);
      if (snapshots == null) {
        snapshots = new SurvivingSnapshots(path, group, err);
        ofGroups.put(group, snapshots);
      }
      NodeState state =
          stored.whole() ? LogRecovery.recover(stored.log()) : withoutLog(stored.log());
      // A snapshot descriptor names no file if it belongs to a witness, or if the state is in the
      // member's store. A descriptor from before the member's admission does not show which case
      // applies, but the existence of the store does.
      String defect =
          owner.witness() || (isOfWitness(stored.log()) && !SurvivingStore.exists(path, group, own))
              ? NO_COMMANDS
              : stored.whole() ? defect(state, snapshots) : "its log is damaged";
      parts.add(
          new Part(
              owner,
              founded.group(),
              own,
              founded.configuration(),
              state,
              entries(stored.log()),
              snapshots,
              former,
              stored.whole()
                  && !former
                  && !stored.log().needsReadmission()
                  && !hasLostFormation(stored)
                  && ownerIs != UNKNOWN
                  && (owner.witness() || defect == null),
              defect));
    }
    return parts;
  }

  /** Whether this directory has the store of one of these parts. Blocks. */
  boolean hasStoreOf(List<Part> ofGroup) {
    return ofGroup.stream()
        .filter(parts::contains)
        .anyMatch(part -> SurvivingStore.exists(path, part.group().group(), part.incarnation()));
  }

  /**
   * Whether this directory has a store for the group. Only the replicated journal keeps its store
   * in the data directory. Blocks.
   */
  public boolean hasStoreOf(String group) {
    return hasStoreOf(parts.stream().filter(part -> part.group().group().equals(group)).toList());
  }

  /**
   * Whether the formation events are lost. The member then refuses to start, even with an intact
   * log.
   */
  private static boolean hasLostFormation(StoredLog stored) {
    // The persistence id of a founder's log has no incarnation suffix. The id of its formation
    // events has one if the founder replaced an earlier member before the group was formed.
    Founded founded = stored.log().founded();
    String withSuffix =
        JournalSettings.persistenceId(founded.group(), founded.node())
            + JournalSettings.suffix(founded.nodeIncarnation());
    String id = stored.persistenceId();
    return stored.hasLostFirstOf(
        FormationActor.persistenceIdsBeside(id.contains("#") ? id : withSuffix));
  }

  private static List<LogEntry> entries(RecoveredLog log) {
    return log.batches().stream().flatMap(batch -> batch.entries().stream()).toList();
  }

  /**
   * Returns only the term and the snapshot of a damaged log, because its entries are unreliable.
   */
  private static NodeState withoutLog(RecoveredLog log) {
    NodeState state = new NodeState(log.founded().configuration());
    long term = log.batches().stream().mapToLong(batch -> batch.hardState().term()).max().orElse(0);
    if (term > 0) {
      state.apply(new RaftEvent.TermAdvanced(term));
    }
    SnapshotDescriptor snapshot = log.newestSnapshot();
    if (snapshot != null) {
      state.apply(new RaftEvent.SnapshotInstalled(snapshot));
    }
    return state;
  }

  private static @Nullable String defect(NodeState state, SurvivingSnapshots snapshots) {
    SnapshotDescriptor snapshot = state.snapshot();
    if (snapshot == null || !snapshot.hasState()) {
      return null;
    }
    SurvivingSnapshots.Intact found = snapshots.at(snapshot.index());
    return found != null && found.file().contentHash().equals(snapshot.contentHash())
        ? null
        : "its snapshot " + snapshot.file() + " is damaged or lost";
  }

  /**
   * Returns a part with only the snapshot files, for a group whose log this survivor has lost
   * entirely.
   *
   * @param ofAll all survivors' data of that group
   * @return null if this survivor has a log, or if no other log lists this directory as a member
   */
  public @Nullable Part snapshotsOnly(List<Part> ofAll, PrintStream err) throws IOException {
    for (Part other : ofAll) {
      String name = other.group().group();
      Configuration members = other.state().configuration();
      Member member = members.member(owner.id());
      if (member != null
          && Incarnation.isSameDirectory(member.incarnation(), owner.incarnation())
          && parts.stream().noneMatch(own -> own.group().group().equals(name))) {
        return new Part(
            owner,
            other.group(),
            member.incarnation(),
            other.founded(),
            new NodeState(members),
            List.of(),
            new SurvivingSnapshots(path, name, err),
            false,
            false,
            "its log is lost");
      }
    }
    return null;
  }

  public Path path() {
    return path;
  }

  Storage files() {
    return files;
  }

  public LocalNode owner() {
    return owner;
  }

  public List<Part> parts() {
    return parts;
  }

  @Override
  public void close() throws IOException {
    files.close();
  }
}
