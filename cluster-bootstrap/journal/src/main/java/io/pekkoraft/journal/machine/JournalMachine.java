package io.pekkoraft.journal.machine;

import io.pekkoraft.api.CapturedFiles;
import io.pekkoraft.api.CapturedState;
import io.pekkoraft.api.CommandContext;
import io.pekkoraft.api.FileBackedState;
import io.pekkoraft.api.PreparedCommit;
import io.pekkoraft.journal.protocol.JournalBatch;
import io.pekkoraft.journal.protocol.JournalOperation;
import io.pekkoraft.journal.protocol.OperationResult;
import io.pekkoraft.journal.protocol.PageQuery;
import io.pekkoraft.journal.store.OrderedStore;
import io.pekkoraft.journal.store.StoreView;
import io.pekkoraft.machine.GroupPolicy;
import io.pekkoraft.machine.ReplaceableStore;
import io.pekkoraft.machine.SlowQueries;
import io.pekkoraft.machine.SystemMachine;
import io.pekkoraft.persistence.file.StateFile;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The state machine of the journal's group. Its commands are {@link JournalBatch}es, and its
 * queries are {@link PageQuery}s.
 *
 * <p>A command is validated completely before it changes the store, and a malformed command gets an
 * error result. Later exceptions are not caught: a store failure is local to this member, so it
 * must stop the member and never become a result.
 *
 * <p>All versions of the state machine accept the same command format, so that no client has to
 * know the version before it writes.
 */
public final class JournalMachine
    implements SystemMachine, SlowQueries, ReplaceableStore, FileBackedState {

  /**
   * Size limits, which tests can reduce.
   *
   * @param cachedHeads the number of {@link EntityHead}s that are cached
   * @param emptyHeads the maximum number of heads of ids without events
   * @param deletionUnits the {@link DeletionBudget} of a command
   * @param scannedKeys the maximum number of keys that a query scans
   */
  record Bounds(int cachedHeads, int emptyHeads, int deletionUnits, int scannedKeys) {
    /**
     * All members must agree on {@code emptyHeads} and {@code deletionUnits}, so changing them
     * needs a new state machine version.
     */
    static final Bounds DEFAULT = new Bounds(1 << 15, 1 << 20, 4096, 8192);

    Bounds dividedAmong(int partitions) {
      return new Bounds(cachedHeads / partitions, emptyHeads, deletionUnits, scannedKeys);
    }
  }

  public static final int NEWEST_VERSION = 3;

  private static final String REMOVAL_TIMER = "removals";

  /**
   * The pause between two rounds of removing the keys of deleted events. It lets writes proceed in
   * between.
   */
  private static final Duration REMOVAL_PAUSE = Duration.ofMillis(10);

  private final OrderedStore store;
  private final GroupPolicy policy;
  private final IntSupplier allowedVersion;
  private final int scannedKeys;
  private final JournalChanges changes;

  /** False during a change. After a failed change, it stays false until the state is reloaded. */
  private boolean isConsistent = true;

  /**
   * The machine does not use the store until {@link #rollback} is called. The caller has to close
   * the store.
   */
  public JournalMachine(OrderedStore store) {
    this(store, Bounds.DEFAULT);
  }

  /**
   * Creates the state machine of one partition. Each partition gets an equal share of the capacity
   * for cached {@link EntityHead}s.
   *
   * @param allowedVersion see {@link SystemMachine#allowedVersion}
   */
  public JournalMachine(
      OrderedStore store, int partitions, GroupPolicy policy, IntSupplier allowedVersion) {
    this(store, Bounds.DEFAULT.dividedAmong(partitions), policy, allowedVersion);
  }

  JournalMachine(OrderedStore store, Bounds bounds) {
    this(store, bounds, GroupPolicy.PARTITION, () -> NEWEST_VERSION);
  }

  private JournalMachine(
      OrderedStore store, Bounds bounds, GroupPolicy policy, IntSupplier allowedVersion) {
    this.store = store;
    this.policy = policy;
    this.allowedVersion = allowedVersion;
    this.scannedKeys = bounds.scannedKeys;
    this.changes = new JournalChanges(store, bounds);
  }

  @Override
  public GroupPolicy policy() {
    return policy;
  }

  @Override
  public boolean isOfApplication(byte[] command) {
    try {
      return changes.decode(command).operations().stream()
          .anyMatch(JournalChanges::isOfApplication);
    } catch (IllegalArgumentException malformed) {
      return false;
    }
  }

  @Override
  public int newestVersion() {
    return NEWEST_VERSION;
  }

  @Override
  public int allowedVersion() {
    return allowedVersion.getAsInt();
  }

  @Override
  public void useVersion(int version) {
    changes.useVersion(version);
  }

  @Override
  public byte[] apply(CommandContext context, byte[] command) {
    return apply(context.index(), command, () -> removeLater(context));
  }

  @Override
  public void timer(CommandContext context, String name) {
    requireConsistent();
    isConsistent = false;
    changes.removeSome();
    isConsistent = true;
    removeLater(context);
  }

  private void removeLater(CommandContext context) {
    if (!changes.removals.isEmpty()) {
      context.startTimer(REMOVAL_TIMER, REMOVAL_PAUSE);
    }
  }

  @Override
  public byte[] apply(long index, byte[] command) {
    return apply(index, command, () -> {});
  }

  private byte[] apply(long index, byte[] command, Runnable removeLater) {
    requireConsistent();
    JournalBatch batch;
    try {
      batch = changes.decode(command);
    } catch (IllegalArgumentException malformed) {
      requireOwnLog(malformed);
      return OperationResult.malformed();
    }
    // The timer that removes the keys of deleted events can be lost when an operator skips a
    // failing command. So each Report operation, which the voters send periodically, restarts the
    // timer. Other commands do not restart a running timer, because it would then never fire in a
    // busy journal.
    boolean startsTimer =
        changes.removals.isEmpty()
            || batch.operations().stream().anyMatch(JournalOperation.Report.class::isInstance);
    isConsistent = false;
    List<OperationResult> results = changes.apply(index, batch);
    isConsistent = true;
    if (startsTimer) {
      removeLater.run();
    }
    return OperationResult.encode(results);
  }

  /**
   * Fails if the log begins with a malformed command. Such a log probably belongs to an
   * application's group that has the same name as the journal's group.
   */
  private void requireOwnLog(IllegalArgumentException malformed) {
    if (changes.counters.micros == 0) {
      throw new IllegalStateException(
          "The log of this group begins with a command that is not the journal's, so the state that"
              + " it holds would be lost. Set pekko-raft.journal.group to another name, and"
              + " restart. If that command was sent by mistake, skip it.",
          malformed);
    }
  }

  /** A malformed query throws an exception, which refuses only that read. */
  @Override
  public byte[] query(byte[] bytes) {
    requireConsistent();
    PageQuery query = PageQuery.decode(bytes);
    return query instanceof PageQuery.WritesAfter recent
        ? changes.topics.answer(recent)
        : bind(query, store).answer();
  }

  @Override
  public boolean isSlow(byte[] bytes) {
    return bind(PageQuery.decode(bytes), store).isSlow();
  }

  @Override
  public Captured captureQuery(byte[] bytes) {
    requireConsistent();
    return bind(PageQuery.decode(bytes), store.capture());
  }

  private BoundQuery bind(PageQuery query, StoreView view) {
    EntityHead head =
        query instanceof PageQuery.EventsOf ofId
            ? changes.heads.copyIfCached(ofId.persistenceId())
            : null;
    JournalCounters counters = changes.counters;
    return new BoundQuery(
        query,
        view,
        counters.lastStamp(),
        counters.epoch(),
        changes.condition(),
        head,
        scannedKeys);
  }

  @Override
  public @Nullable IOException damage() {
    return store.damage();
  }

  @Override
  public void setAside() throws IOException {
    isConsistent = false;
    store.setAside();
  }

  /**
   * Hashes the clock and the counters, to detect a member whose clock diverges. Comparing the
   * results of commands is not enough, because not all of them contain the clock's value.
   */
  @Override
  public long hashOfState() {
    return changes.counters.hash();
  }

  @Override
  public void commit(byte[] place) throws IOException {
    flush();
    store.commit(place);
  }

  @Override
  public long sizeBytes() {
    return store.sizeBytes();
  }

  @Override
  public PreparedCommit prepareCommit(byte[] place) throws IOException {
    flush();
    return store.prepareCommit(place);
  }

  @Override
  public byte @Nullable [] rollback() throws IOException {
    isConsistent = false;
    byte[] place = store.rollback();
    reload();
    return place;
  }

  @Override
  public CapturedState capture() {
    flush();
    return new StoreImage(store.capture());
  }

  @Override
  public void writeSnapshot(OutputStream out) throws IOException {
    try (CapturedState image = capture()) {
      image.writeTo(out);
    }
  }

  @Override
  public void restore(InputStream in) throws IOException {
    OrderedStore.Entries entries = StoreImage.read(in);
    isConsistent = false;
    store.replaceAll(entries);
    reload();
  }

  @Override
  public CapturedFiles captureFiles() throws IOException {
    flush();
    return store.captureFiles();
  }

  @Override
  public void restoreFiles(List<StateFile> files) throws IOException {
    isConsistent = false;
    store.restoreFiles(files);
    reload();
  }

  @Override
  public List<Path> reusableFiles() throws IOException {
    return store.reusableFiles();
  }

  private void flush() {
    requireConsistent();
    changes.flush();
  }

  private void reload() {
    changes.reload();
    isConsistent = true;
  }

  private void requireConsistent() {
    if (!isConsistent) {
      throw new IllegalStateException(
          "The journal's store failed in the middle of a change. Restart this member.");
    }
  }
}
