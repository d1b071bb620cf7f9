package io.pekkoraft.journal.machine;

import io.pekkoraft.api.CapturedFiles;
import io.pekkoraft.api.CapturedState;
import io.pekkoraft.api.FileBackedState;
import io.pekkoraft.api.PreparedCommit;
import io.pekkoraft.journal.protocol.JournalBatch;
import io.pekkoraft.journal.protocol.JournalOperation;
import io.pekkoraft.journal.protocol.MigrationOperation;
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
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The state machine of the journal's group. Its commands are {@link JournalBatch}es, and its
 * queries are {@link PageQuery}s.
 *
 * <p>A command is read and checked as a whole before it touches the store, and a malformed one has
 * a result that says so. From then on nothing is caught: a failure of the store concerns only this
 * member, so it must stop the member and never become a result.
 */
public final class JournalMachine
    implements SystemMachine, SlowQueries, ReplaceableStore, FileBackedState {

  /**
   * The sizes that tests make small.
   *
   * @param cachedHeads how many heads are kept in the heap
   * @param emptyHeads after how many further opens of ids without events such a head expires
   * @param deletionUnits the {@link DeletionBudget} of a command
   * @param scannedKeys how many keys a query looks at
   */
  record Bounds(int cachedHeads, int emptyHeads, int deletionUnits, int scannedKeys) {
    /** All members need the same second and third value, so changing them takes a new version. */
    static final Bounds DEFAULT = new Bounds(1 << 15, 1 << 20, 4096, 8192);

    Bounds dividedAmong(int partitions) {
      return new Bounds(cachedHeads / partitions, emptyHeads, deletionUnits, scannedKeys);
    }
  }

  private final OrderedStore store;
  private final GroupPolicy policy;
  private final int deletionUnits;
  private final int scannedKeys;
  private final JournalCounters counters = new JournalCounters();
  private final WrittenTopics topics = new WrittenTopics();
  private final HeadTable heads;
  private final EventTable events;
  private final UploadTable uploads;
  private final EntitySnapshotTable snapshots;
  private final StateTable states;
  private final MigrationWrites migration;

  /** False during a change, and so after one that failed, until the state is replaced. */
  private boolean isWhole = true;

  /** The store is not used before {@link #rollback}, and the caller has to close it. */
  public JournalMachine(OrderedStore store) {
    this(store, Bounds.DEFAULT);
  }

  /** For one of several partitions, which divide the cached heads among them. */
  public JournalMachine(OrderedStore store, int partitions, GroupPolicy policy) {
    this(store, Bounds.DEFAULT.dividedAmong(partitions), policy);
  }

  JournalMachine(OrderedStore store, Bounds bounds) {
    this(store, bounds, GroupPolicy.PARTITION);
  }

  private JournalMachine(OrderedStore store, Bounds bounds, GroupPolicy policy) {
    this.store = store;
    this.policy = policy;
    this.deletionUnits = bounds.deletionUnits;
    this.scannedKeys = bounds.scannedKeys;
    this.heads = new HeadTable(store, bounds.cachedHeads);
    this.events = new EventTable(store, counters, heads, topics, bounds.emptyHeads);
    this.uploads = new UploadTable(store, counters);
    this.snapshots = new EntitySnapshotTable(store, uploads);
    this.states = new StateTable(store, counters, topics);
    this.migration = new MigrationWrites(store, counters, heads, events, states);
  }

  @Override
  public GroupPolicy policy() {
    return policy;
  }

  @Override
  public byte[] apply(long index, byte[] command) {
    requireWhole();
    JournalBatch batch;
    try {
      batch = JournalBatch.decode(command);
    } catch (IllegalArgumentException malformed) {
      requireOwnLog(malformed);
      return OperationResult.malformed();
    }
    isWhole = false;
    topics.beginCommand(index);
    counters.advanceTo(batch.micros(), batch.epoch());
    uploads.removeAbandoned();
    DeletionBudget budget = new DeletionBudget(deletionUnits);
    List<OperationResult> results = new ArrayList<>(batch.operations().size());
    for (JournalOperation operation : batch.operations()) {
      results.add(apply(batch, operation, budget));
    }
    isWhole = true;
    return OperationResult.encode(results);
  }

  /** A log that begins with a foreign command holds the state of an application's own group. */
  private void requireOwnLog(IllegalArgumentException malformed) {
    if (counters.micros == 0) {
      throw new IllegalStateException(
          "The log of this group begins with a command that is not the journal's, so the state that"
              + " it holds would be lost. Set pekko-raft.journal.group to another name, and"
              + " restart. If that command was sent by mistake, skip it.",
          malformed);
    }
  }

  private OperationResult apply(
      JournalBatch batch, JournalOperation operation, DeletionBudget budget) {
    if (operation instanceof MigrationOperation ofMigration) {
      return migration.apply(batch, ofMigration);
    } else if (operation instanceof JournalOperation.Close close) {
      counters.close(close.micros());
      return OperationResult.DONE;
    } else if (!migration.admits(batch.bootId())) {
      return MigrationWrites.LOCKED;
    } else if (operation instanceof JournalOperation.Append write) {
      return events.append(batch, write);
    } else if (operation instanceof JournalOperation.Open open) {
      return events.open(batch.bootId(), open);
    } else if (operation instanceof JournalOperation.DeleteEvents deletion) {
      return events.delete(batch, deletion, budget);
    } else if (operation instanceof JournalOperation.PutState put) {
      return states.put(batch, put);
    }
    return changeSnapshots(batch, operation, budget);
  }

  private OperationResult changeSnapshots(
      JournalBatch batch, JournalOperation operation, DeletionBudget budget) {
    EntityHead head = heads.get(operation.persistenceId());
    if (WriteFences.mayBeOutdated(head, batch)) {
      return WriteFences.fenced(head);
    } else if (operation instanceof JournalOperation.AddPart add) {
      return snapshots.addPart(batch.bootId(), add);
    } else if (operation instanceof JournalOperation.SaveSnapshot save) {
      return snapshots.save(batch.bootId(), save);
    }
    return snapshots.delete(batch.bootId(), (JournalOperation.DeleteSnapshots) operation, budget);
  }

  /** A malformed query throws an exception, which refuses only that read. */
  @Override
  public byte[] query(byte[] bytes) {
    requireWhole();
    PageQuery query = PageQuery.decode(bytes);
    return query instanceof PageQuery.WritesAfter recent
        ? topics.answer(recent)
        : bind(query, store).answer();
  }

  @Override
  public boolean isSlow(byte[] bytes) {
    return bind(PageQuery.decode(bytes), store).isSlow();
  }

  @Override
  public Captured captureQuery(byte[] bytes) {
    requireWhole();
    return bind(PageQuery.decode(bytes), store.capture());
  }

  private BoundQuery bind(PageQuery query, StoreView view) {
    EntityHead head =
        query instanceof PageQuery.EventsOf ofId ? heads.copyIfCached(ofId.persistenceId()) : null;
    return new BoundQuery(query, view, counters.lastStamp(), counters.epoch(), head, scannedKeys);
  }

  @Override
  public @Nullable IOException damage() {
    return store.damage();
  }

  @Override
  public void setAside() throws IOException {
    isWhole = false;
    store.setAside();
  }

  /** Results do not contain stamps, so only this shows a member that gives out different ones. */
  @Override
  public long hashOfState() {
    return counters.hash();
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
    isWhole = false;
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
    isWhole = false;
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
    isWhole = false;
    store.restoreFiles(files);
    reload();
  }

  @Override
  public List<Path> reusableFiles() throws IOException {
    return store.reusableFiles();
  }

  /** Writes what is kept in the heap to the store. */
  private void flush() {
    requireWhole();
    heads.flush();
    counters.save(store);
  }

  private void reload() {
    heads.discard();
    topics.forget();
    counters.load(store);
    migration.reload();
    isWhole = true;
  }

  private void requireWhole() {
    if (!isWhole) {
      throw new IllegalStateException(
          "The journal's store failed in the middle of a change. Restart this member.");
    }
  }
}
