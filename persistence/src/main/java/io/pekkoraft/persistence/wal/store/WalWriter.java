package io.pekkoraft.persistence.wal.store;

import io.pekkoraft.persistence.file.Storage;
import io.pekkoraft.persistence.file.UnreadableBlockException;
import io.pekkoraft.persistence.wal.format.BatchHeader;
import io.pekkoraft.persistence.wal.format.WalDamagedException;
import io.pekkoraft.persistence.wal.format.WalException;
import io.pekkoraft.persistence.wal.index.WalIndex;
import java.io.IOException;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The single writer of a store, which implements group commit: it writes all queued operations as
 * one batch, flushes once, and completes them. New operations queue up during the flush, so batches
 * grow with the load.
 *
 * <p>The writer is a task on an executor, and never runs concurrently with itself. Each run writes
 * one batch, so other tasks, such as the journal actor, can run in between. As long as those tasks
 * keep adding operations, the writer postpones its write and yields to them, because a larger batch
 * still needs only one flush.
 */
final class WalWriter {
  private static final Logger LOG = LoggerFactory.getLogger(WalWriter.class);

  private final WalSettings settings;
  private final Storage storage;
  private final WalExecutors executors;
  private final WalIndex index;
  private final WalLog log;
  private final Housekeeping housekeeping;
  private final NextSegment nextSegment;

  private final Queue<WalOperation> queue = new ConcurrentLinkedQueue<>();
  private final Queue<Runnable> notices = new ConcurrentLinkedQueue<>();
  private final AtomicBoolean scheduled = new AtomicBoolean();
  private final Runnable run = this::run;
  private final ReentrantLock lock = new ReentrantLock();
  private final PendingBatch batch;
  private final WriteBacklog backlog;

  /** The queued bytes when the writer last yielded, or 0 if it did not yield. */
  private long seenBytes;

  private boolean waitingForSegment;
  private boolean idleTimerArmed;

  /** Whether the latest attempt to write a batch has failed. */
  private boolean refusing;

  private volatile boolean closed;
  private volatile @Nullable WalFailedException failure;
  private final CompletableFuture<Boolean> damageFound = new CompletableFuture<>();
  private final AtomicLong batches = new AtomicLong();
  private final AtomicLong events = new AtomicLong();

  WalWriter(
      WalSettings settings, Storage storage, WalExecutors executors, WalIndex index, WalLog log) {
    this.settings = settings;
    this.storage = storage;
    this.executors = executors;
    this.index = index;
    this.log = log;
    this.batch = new PendingBatch(storage.describe(), index);
    this.backlog = new WriteBacklog(settings.maxQueuedBytes());
    this.housekeeping = new Housekeeping(settings, storage, index, this);
    this.nextSegment = new NextSegment(settings, storage, this, log);
  }

  /**
   * Queues an operation, which completes on the writer's executor. If the executor has shut down,
   * the operation fails at once.
   */
  void submit(WalOperation operation) {
    backlog.added(operation.bytes());
    queue.add(operation);
    schedule();
  }

  /** See {@link WalStore#whenRoom}. */
  void whenRoom(Runnable task) {
    backlog.run(task);
    if (ended() != null) {
      schedule();
    }
  }

  private void schedule() {
    if (scheduled.compareAndSet(false, true)) {
      execute();
    }
  }

  private void execute() {
    try {
      executors.writer().execute(run);
    } catch (RejectedExecutionException executorIsGone) {
      scheduled.set(false);
      closed = true;
      drain(closedException());
    }
  }

  private void run() {
    long bytes = backlog.bytes();
    if (bytes > seenBytes && bytes < settings.maxBatchBytes()) {
      seenBytes = bytes;
      execute();
      return;
    }
    seenBytes = 0;
    lock.lock();
    try {
      pass();
    } catch (IOException | RuntimeException failed) {
      fail(failed);
    } catch (Error fatal) {
      fail(fatal);
      throw fatal;
    } finally {
      lock.unlock();
      scheduled.set(false);
      boolean isMore = !queue.isEmpty() || !batch.isEmpty();
      if (!notices.isEmpty() || (isMore && !waitingForSegment)) {
        schedule();
      }
    }
  }

  private void pass() throws IOException {
    runNotices();
    WalException ended = ended();
    if (ended != null) {
      drain(ended);
      return;
    }
    try {
      if (batch.isEmpty()) {
        compose();
      }
      waitingForSegment =
          !batch.builder().isEmpty() && !makeRoom(batch.builder().length(), batch.reserved());
      if (waitingForSegment) {
        return;
      }
      commit();
    } catch (NotWrittenException full) {
      waitingForSegment = false;
      refuse(full);
      backlog.release();
      return;
    }
    backlog.release();
    housekeeping.afterBatch(log.segment());
    nextSegment.prepareAhead();
  }

  private void runNotices() {
    while (ended() == null) {
      Runnable notice = notices.poll();
      if (notice == null) {
        return;
      }
      notice.run();
    }
  }

  private void compose() throws IOException {
    int bytes = 0;
    WalOperation next = queue.peek();
    while (next != null && (batch.isEmpty() || bytes + next.bytes() <= settings.maxBatchBytes())) {
      queue.remove();
      if (isRefused(next)) {
        backlog.removed(next.bytes());
        next.complete(new WalFullException(storage.describe(), nextSegment.failure()));
      } else {
        bytes += next.bytes();
        batch.add(next);
      }
      next = queue.peek();
    }
    batch.reserve(batch.isRefusedWhenFull() ? settings.reservedBytes() : 0);
  }

  /**
   * Returns whether the operation must be rejected for lack of space. As long as the next segment
   * cannot be prepared, the end of the current segment is reserved for deletions.
   */
  private boolean isRefused(WalOperation operation) {
    int reserved = operation.isRefusedWhenFull() ? settings.reservedBytes() : 0;
    return nextSegment.failure() != null
        && !log.hasRoomFor(batch.builder().length() + operation.bytes() + reserved);
  }

  private void commit() throws IOException {
    if (batch.isEmpty()) {
      return;
    }
    if (!batch.builder().isEmpty()) {
      int offset = log.offset();
      log.append(batch.builder(), BatchHeader.DATA);
      batches.incrementAndGet();
      for (WalOperation operation : batch.operations()) {
        operation.apply(index, log.segment(), offset);
        if (operation instanceof Operations.Write write) {
          events.addAndGet(write.written());
        }
      }
      armIdleTimer();
      refusing = false;
    }
    for (WalOperation operation : batch.operations()) {
      backlog.removed(operation.bytes());
      operation.complete(null);
    }
    batch.reset();
  }

  /**
   * Makes room for a batch, and rolls over if necessary. Returns false if the next segment is
   * needed but not ready.
   *
   * @param reserved the bytes that must remain free after the batch. This reserve is not needed if
   *     the next segment is ready
   */
  private boolean makeRoom(int length, int reserved) throws IOException {
    log.open();
    if (log.hasRoomFor(length + (nextSegment.isPrepared() ? 0 : reserved))) {
      return true;
    }
    return rollOver(length);
  }

  /**
   * Switches to the next segment before the current one is full. If the next segment is not ready,
   * starts to prepare it instead.
   */
  void tryRollOver() {
    try {
      log.open();
      if (batch.isEmpty() && rollOver(0)) {
        armIdleTimer();
      }
    } catch (NotWrittenException full) {
      LOG.debug("Write-ahead log [{}] cannot switch to a new segment", storage.describe(), full);
    } catch (IOException broken) {
      fail(broken);
    }
  }

  long segment() {
    return log.segment();
  }

  private boolean rollOver(int length) throws IOException {
    if (!nextSegment.hasRoomFor(length)) {
      nextSegment.prepare(length);
      return false;
    }
    long sealed = log.segment();
    housekeeping.supply().remember(sealed, log.seal());
    nextSegment.used();
    log.open();
    return true;
  }

  /**
   * Handles a failure to prepare the next segment. If a smaller segment was prepared earlier and
   * the waiting batch fits into it, the batch uses that segment. Otherwise the batch is rejected.
   */
  void onPreparationFailed(Exception cause) {
    if (waitingForSegment) {
      waitingForSegment = false;
      if (!nextSegment.hasRoomFor(batch.builder().length())) {
        refuse(cause);
      }
    }
  }

  /**
   * Rejects the operations of the batch that write or copy events, and keeps the others, such as
   * deletions, for another attempt. If the batch has no writes or copies, all its operations are
   * rejected. The log is unchanged.
   */
  private void refuse(Exception cause) {
    if (!refusing) {
      refusing = true;
      LOG.warn(
          "Write-ahead log [{}] refuses writes until its disk takes them",
          storage.describe(),
          cause);
    }
    boolean all = !batch.isRefusedWhenFull();
    List<WalOperation> operations = List.copyOf(batch.operations());
    batch.reset();
    WalFullException full = new WalFullException(storage.describe(), cause);
    try {
      for (WalOperation operation : operations) {
        if (all || operation.isRefusedWhenFull()) {
          backlog.removed(operation.bytes());
          operation.complete(full);
        } else {
          batch.add(operation);
        }
      }
    } catch (IOException cannotCompose) {
      fail(cannotCompose);
    }
  }

  private void armIdleTimer() {
    if (!idleTimerArmed) {
      idleTimerArmed = true;
      long last = log.end().batchNumber();
      executors.timer().after(settings.idleMarkDelay(), () -> tell(() -> idle(last)));
    }
  }

  /**
   * Appends a mark if nothing was written since the idle timer was set, and otherwise restarts the
   * timer. A mark is an empty batch which proves that the batch before it was durable.
   */
  private void idle(long batchWhenArmed) {
    idleTimerArmed = false;
    if (log.isMarked()) {
      return;
    }
    if (log.end().batchNumber() != batchWhenArmed || !batch.isEmpty() || !queue.isEmpty()) {
      armIdleTimer();
      return;
    }
    try {
      if (makeRoom(BatchHeader.SECTOR, 0)) {
        log.mark();
      } else {
        armIdleTimer();
      }
    } catch (NotWrittenException full) {
      armIdleTimer();
    } catch (IOException failed) {
      fail(failed);
    }
  }

  /** Runs a task on the writer's executor, under the writer's lock. */
  void tell(Runnable notice) {
    if (!closed) {
      notices.add(notice);
      schedule();
    }
  }

  /** Runs a task that may block, unless the store is closed meanwhile. */
  void background(Runnable task) {
    try {
      executors.background().execute(() -> housekeeping.runUnlessClosed(task));
    } catch (RejectedExecutionException executorIsGone) {
      LOG.debug("Write-ahead log [{}]: a background task could not be started", storage.describe());
    }
  }

  /** Fails the store: all pending and future operations fail until it is reopened. */
  void fail(Throwable thrown) {
    Throwable cause =
        thrown instanceof UnreadableBlockException block ? new WalDamagedException(block) : thrown;
    lock.lock();
    try {
      WalFailedException latched = failure;
      if (latched == null) {
        latched = new WalFailedException(storage.describe(), cause);
        failure = latched;
        LOG.error("Write-ahead log [{}] has FAILED", storage.describe(), cause);
      }
      drain(latched);
    } finally {
      lock.unlock();
    }
    if (cause instanceof WalDamagedException) {
      damageFound.complete(true);
    }
  }

  /** See {@link WalStore#afterDamage}. */
  void afterDamage(Runnable task) {
    var unused = damageFound.thenRunAsync(task, executors.background());
  }

  private void drain(WalException reason) {
    for (WalOperation operation : batch.operations()) {
      operation.complete(reason);
    }
    batch.reset();
    notices.clear();
    backlog.releaseAll();
    for (WalOperation next = queue.poll(); next != null; next = queue.poll()) {
      next.complete(reason);
    }
  }

  /** Returns whether the store is closed, in which case reads fail too. */
  boolean isClosed() {
    return closed;
  }

  /**
   * Returns the exception for a closed store. If the store had failed before, that failure is the
   * exception's cause, so that members can still tell that the log is damaged.
   */
  WalClosedException closedException() {
    return new WalClosedException(storage.describe(), failure);
  }

  WalExecutors executors() {
    return executors;
  }

  /** Returns the exception of a failed or closed store, or null. */
  @Nullable WalException ended() {
    WalFailedException failed = failure;
    if (failed != null) {
      return failed;
    }
    return closed ? closedException() : null;
  }

  Housekeeping housekeeping() {
    return housekeeping;
  }

  WalCounters counters() {
    return new WalCounters(
        log.flushes(), log.flushNanos(), batches.get(), events.get(), log.bytes(), backlog.bytes());
  }

  /** Fails all pending operations, appends a mark if the store is healthy, and closes the log. */
  void close() throws IOException {
    closed = true;
    housekeeping.close();
    lock.lock();
    try {
      drain(closedException());
      if (failure == null) {
        log.mark();
      }
    } catch (NotWrittenException full) {
      LOG.debug(
          "Write-ahead log [{}] could not write its final durability mark",
          storage.describe(),
          full);
    } finally {
      lock.unlock();
      log.close();
    }
  }
}
