package io.pekkoraft.host;

import io.pekkoraft.api.FileBackedState;
import io.pekkoraft.callback.UserCode;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.log.SnapshotDescriptor;
import io.pekkoraft.message.Bytes;
import io.pekkoraft.message.NodeCommand;
import io.pekkoraft.persistence.snapshot.FileList;
import io.pekkoraft.persistence.snapshot.FileListReceiver;
import io.pekkoraft.persistence.snapshot.SnapshotDamagedException;
import io.pekkoraft.persistence.snapshot.SnapshotFile;
import io.pekkoraft.persistence.snapshot.SnapshotFiles;
import io.pekkoraft.persistence.snapshot.SnapshotPartReader;
import io.pekkoraft.persistence.snapshot.SnapshotWriter;
import io.pekkoraft.persistence.snapshot.StoredVerdict;
import io.pekkoraft.role.snapshot.NoRoomException;
import java.io.Closeable;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads the parts of a snapshot that are to be sent, and stores those that are received (Raft 7).
 * It also writes the hashes of the results and the verdict on them, which are in the same
 * directory. It is a separate actor so that the file I/O blocks neither the member nor the state
 * machine.
 */
final class SnapshotPartsActor extends AbstractBehavior<SnapshotPartsActor.Command> {
  private static final Logger LOG = LoggerFactory.getLogger(SnapshotPartsActor.class);
  private static final Duration PAUSE_WITHOUT_ROOM = Duration.ofSeconds(1);

  /** The pause between two writes of results, so that a busy member does not write each one. */
  private static final Duration RESULTS_PAUSE = Duration.ofMillis(50);

  sealed interface Command {}

  enum WriteResults implements Command {
    INSTANCE
  }

  record Read(NodeId follower, SnapshotDescriptor snapshot, long offset, int maxBytes)
      implements Command {}

  record Store(SnapshotDescriptor snapshot, long offset, Bytes bytes) implements Command {}

  /**
   * @param kept the number of older snapshots to retain
   */
  record DeleteBefore(long index, int kept) implements Command {}

  /**
   * @param indexes the indexes of the snapshots to retain regardless of their age
   */
  record Keep(Set<Long> indexes) implements Command {}

  /**
   * @param verdict null to remove the verdict
   */
  record StoreVerdict(@Nullable StoredVerdict verdict) implements Command {}

  private record RetryVerdict(StoreVerdict failed) implements Command {}

  private enum SendDue implements Command {
    INSTANCE
  }

  /** Ends the pause that follows a failed write. */
  private record Resume() implements Command {}

  private record Waiting(NodeCommand.SnapshotPartRead part, long untilNanos) {}

  private final SnapshotFiles files;
  private final ResultWriter results;
  private final @Nullable FileBackedState ownStore;
  private final ActorRef<NodeCommand> node;
  private final SnapshotBudget budget;
  private final LongSupplier monotonicNanos;

  /** Parts that have been read and are delayed by the rate limit. */
  private final Deque<Waiting> waiting = new ArrayDeque<>();

  /** One reader for each follower that is receiving a snapshot. */
  private final Map<NodeId, SnapshotPartReader> readers = new HashMap<>();

  /**
   * The parts that this actor must reject, each represented by the snapshot to which it belongs.
   * After a failed write, the actor pauses and collects the arriving parts here. It rejects them
   * only after the pause, because the sender retries a rejected part immediately.
   */
  private final List<SnapshotDescriptor> refused = new ArrayList<>();

  private boolean hasWarnedOfRoom;
  private long resultsDueNanos;

  /** The newest change of the verdict if it could not be written yet, and otherwise null. */
  private @Nullable StoreVerdict unwritten;

  private Set<Long> needed = Set.of();

  /**
   * The last snapshot that was logged as unreadable, so that each snapshot causes only one warning.
   */
  private @Nullable SnapshotDescriptor unreadable;

  private @Nullable SnapshotWriter writer;
  private @Nullable FileListReceiver listReceiver;
  private @Nullable SnapshotDescriptor receiving;

  /** The last completely received snapshot, so that a duplicate part is acknowledged again. */
  private @Nullable SnapshotDescriptor received;

  private SnapshotPartsActor(
      ActorContext<Command> context,
      SnapshotFiles files,
      ResultWriter results,
      ActorRef<NodeCommand> node,
      SnapshotBudget budget,
      LongSupplier monotonicNanos,
      @Nullable FileBackedState ownStore) {
    super(context);
    this.ownStore = ownStore;
    this.files = files;
    this.results = results;
    this.resultsDueNanos = monotonicNanos.getAsLong();
    this.node = node;
    this.budget = budget;
    this.monotonicNanos = monotonicNanos;
  }

  static Behavior<Command> create(
      SnapshotFiles files,
      ResultWriter results,
      ActorRef<NodeCommand> node,
      SnapshotBudget budget,
      LongSupplier monotonicNanos,
      @Nullable FileBackedState ownStore) {
    return Behaviors.setup(context ->
        new SnapshotPartsActor(context, files, results, node, budget, monotonicNanos, ownStore));
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onMessage(Read.class, this::onRead)
        .onMessage(SendDue.class, go -> onSendDue())
        .onMessage(Store.class, this::onStore)
        .onMessage(Resume.class, resume -> onResume())
        .onMessage(WriteResults.class, write -> onWriteResults())
        .onMessage(StoreVerdict.class, this::onStoreVerdict)
        .onMessage(
            RetryVerdict.class,
            retry -> retry.failed().equals(unwritten) ? onStoreVerdict(retry.failed()) : this)
        .onMessage(Keep.class, this::onKeep)
        .onMessage(DeleteBefore.class, this::onDelete)
        .onSignal(PostStop.class, this::onStop)
        .build();
  }

  /**
   * Reads a part. An unreadable part is reported as empty, and the leader then restarts the
   * transfer with its current snapshot.
   */
  private Behavior<Command> onRead(Read read) {
    byte[] bytes;
    try {
      SnapshotPartReader reader =
          readers.computeIfAbsent(read.follower(), follower -> files.partReader());
      bytes = reader.read(read.snapshot().file(), read.offset(), read.maxBytes());
    } catch (IOException e) {
      if (!read.snapshot().equals(unreadable)) {
        unreadable = read.snapshot();
        LOG.warn("cannot read {} to send it to {}", read.snapshot(), read.follower(), e);
      }
      bytes = new byte[0];
    }
    if (bytes.length == 0 || read.offset() + bytes.length >= read.snapshot().length()) {
      readers.remove(read.follower());
    }
    long now = monotonicNanos.getAsLong();
    waiting.addLast(
        new Waiting(
            new NodeCommand.SnapshotPartRead(
                read.follower(), read.snapshot(), read.offset(), new Bytes(bytes)),
            now + budget.toSend(bytes.length, now)));
    return waiting.size() == 1 ? onSendDue() : this;
  }

  /**
   * Passes the parts whose delay is over to the member. They must stay in order, or the receiver
   * would conclude that a part was lost.
   */
  private Behavior<Command> onSendDue() {
    for (Waiting first = waiting.peekFirst(); first != null; first = waiting.peekFirst()) {
      long leftNanos = first.untilNanos() - monotonicNanos.getAsLong();
      if (leftNanos > 0) {
        getContext()
            .scheduleOnce(Duration.ofNanos(leftNanos), getContext().getSelf(), SendDue.INSTANCE);
        return this;
      }
      node.tell(first.part());
      waiting.removeFirst();
    }
    return this;
  }

  private Behavior<Command> onStore(Store store) {
    if (!refused.isEmpty()) {
      refused.add(store.snapshot());
      return this;
    }
    SnapshotDescriptor done = received;
    if (done != null
        && isSame(done, store.snapshot())
        && !files.lacksFiles(new SnapshotFile(done.file(), done.length(), done.contentHash()))) {
      node.tell(new NodeCommand.SnapshotPartStored(done, done.length(), true));
      return this;
    }
    try {
      if (FileList.isList(store.snapshot().contentHash())) {
        storeListed(store);
      } else {
        store(store);
      }
    } catch (SnapshotDamagedException e) {
      LOG.warn(
          "a received snapshot does not match its descriptor and will be fetched again: {}",
          e.getMessage());
      closeTransfer();
      node.tell(new NodeCommand.SnapshotPartStored(store.snapshot(), 0, false));
    } catch (IOException e) {
      onNotStored(store.snapshot(), e);
    }
    return this;
  }

  private void onNotStored(SnapshotDescriptor snapshot, IOException cause) {
    closeTransfer();
    String refusal =
        ("[%s] cannot take a snapshot of %d bytes from another member: %s. Free some space or"
                + " check that disk, and the member goes on by itself")
            .formatted(files.describe(), snapshot.length(), cause.getMessage());
    if (!hasWarnedOfRoom) {
      hasWarnedOfRoom = true;
      LOG.warn("{}", refusal);
    }
    node.tell(new NodeCommand.StorageFailed(new NoRoomException(snapshot.index(), refusal, cause)));
    refused.add(snapshot);
    getContext().scheduleOnce(PAUSE_WITHOUT_ROOM, getContext().getSelf(), new Resume());
  }

  private Behavior<Command> onResume() {
    for (SnapshotDescriptor snapshot : refused) {
      node.tell(new NodeCommand.SnapshotPartStored(snapshot, 0, false));
    }
    refused.clear();
    return this;
  }

  /**
   * Compares content and log position, but not the file name. The position matters because a
   * snapshot with the same content at a later index needs its own file. Otherwise it would be
   * deleted with the earlier snapshots.
   */
  private static boolean isSame(SnapshotDescriptor one, SnapshotDescriptor other) {
    return one.contentHash().equals(other.contentHash()) && one.position().equals(other.position());
  }

  private void store(Store store) throws IOException {
    SnapshotDescriptor snapshot = store.snapshot();
    SnapshotWriter open = writer;
    SnapshotDescriptor begun = receiving;
    if (open == null || begun == null || !isSame(begun, snapshot)) {
      closeTransfer();
      open = files.receive(snapshot.index(), snapshot.length(), snapshot.contentHash());
      writer = open;
      receiving = snapshot;
    }
    if (store.offset() == open.length()) {
      open.stream().write(store.bytes().array());
    }
    if (open.length() < snapshot.length()) {
      node.tell(new NodeCommand.SnapshotPartStored(snapshot, open.length(), false));
      return;
    }
    completed(snapshot, open.commit(snapshot.length(), snapshot.contentHash()));
  }

  private void storeListed(Store part) throws IOException {
    SnapshotDescriptor snapshot = part.snapshot();
    FileListReceiver open = listReceiver;
    if (open == null || receiving == null || !isSame(receiving, snapshot)) {
      closeTransfer();
      open =
          files.receiveList(
              snapshot.index(), snapshot.length(), snapshot.contentHash(), reusableFiles());
      listReceiver = open;
      receiving = snapshot;
    }
    SnapshotFile file = open.accept(part.offset(), part.bytes().array());
    if (file == null) {
      node.tell(new NodeCommand.SnapshotPartStored(snapshot, open.position(), false));
    } else {
      completed(snapshot, file);
    }
  }

  private List<Path> reusableFiles() {
    try {
      return ownStore == null ? List.of() : List.copyOf(ownStore.reusableFiles());
    } catch (Throwable e) {
      UserCode.rethrowIfFatal(e);
      LOG.warn("FileBackedState.reusableFiles threw, so no file of the store is reused", e);
      return List.of();
    }
  }

  private void completed(SnapshotDescriptor snapshot, SnapshotFile file) {
    SnapshotDescriptor local =
        new SnapshotDescriptor(
            snapshot.position(),
            snapshot.chainHash(),
            snapshot.configuration(),
            file.name(),
            file.length(),
            file.contentHash());
    closeTransfer();
    received = local;
    hasWarnedOfRoom = false;
    node.tell(new NodeCommand.SnapshotPartStored(local, local.length(), true));
  }

  private Behavior<Command> onWriteResults() {
    long now = monotonicNanos.getAsLong();
    if (now - resultsDueNanos < 0) {
      getContext().scheduleOnce(RESULTS_PAUSE, getContext().getSelf(), WriteResults.INSTANCE);
    } else {
      resultsDueNanos = now + RESULTS_PAUSE.toNanos();
      results.tryToWrite();
    }
    return this;
  }

  private Behavior<Command> onStoreVerdict(StoreVerdict store) {
    try {
      if (store.verdict() == null) {
        results.write(); // a wrong past must not outlast the verdict, or it would bind the member
      }
      files.storeVerdict(store.verdict());
      unwritten = null;
    } catch (IOException e) {
      if (unwritten == null) {
        LOG.warn(
            "[{}] cannot write or remove the file {}, and keeps trying: {}",
            files.describe(),
            StoredVerdict.FILE,
            e.getMessage());
      }
      unwritten = store;
      getContext()
          .scheduleOnce(PAUSE_WITHOUT_ROOM, getContext().getSelf(), new RetryVerdict(store));
    }
    return this;
  }

  private Behavior<Command> onKeep(Keep keep) {
    needed = keep.indexes();
    return this;
  }

  private Behavior<Command> onDelete(DeleteBefore delete) {
    readers.clear(); // drops the readers of abandoned transfers
    if (receiving != null && receiving.index() < delete.index()) {
      closeTransfer();
    }
    try {
      files.deleteBefore(delete.index(), delete.kept(), needed);
    } catch (IOException e) {
      LOG.warn("cannot remove old snapshot files; the next snapshot tries again", e);
    }
    SnapshotDescriptor last = received;
    if (last != null && last.index() < delete.index()) {
      received = null;
    }
    return this;
  }

  /** Keeps a partly received snapshot, so that the transfer can resume after a restart. */
  private Behavior<Command> onStop(PostStop stop) {
    if (listReceiver != null) {
      closeTransfer();
    }
    SnapshotWriter open = writer;
    if (open != null) {
      try {
        open.leave();
      } catch (IOException e) {
        LOG.warn("cannot keep a partly received snapshot; it will be fetched again", e);
      }
    }
    return this;
  }

  private void closeTransfer() {
    Closeable open = writer == null ? listReceiver : writer;
    listReceiver = null;
    writer = null;
    receiving = null;
    if (open != null) {
      try {
        open.close();
      } catch (IOException e) {
        LOG.warn("cannot remove a partly received snapshot; the next snapshot removes it", e);
      }
    }
  }
}
