package io.pekkoraft.persistence.wal.store;

import io.pekkoraft.persistence.file.Storage;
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
 * The one writer of a store: takes what has queued up, writes it as one batch, flushes once, and
 * completes all of it. While it flushes the next batch queues up, so batches grow with the load by
 * themselves.
 *
 * <p>It has no thread: it is a task on the writer's executor, at most one at a time, and one batch
 * per run so that others on the same executor, such as the journal actor, get their turn between.
 * For as long as their turns bring more to write, it goes to the end of the queue again before it
 * writes: a flush costs the same for few as for many.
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

  /** How much waited when the writer last let others go first; 0 if it did not. */
  private long seenBytes;

  private boolean waitingForSegment;
  private boolean idleTimerArmed;

  /** Whether the last batch could not be written. */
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

  /** Queues an operation. It is completed on the writer's executor, or at once if that is over. */
  void submit(WalOperation operation) {
    backlog.added(operation.bytes());
    queue.add(operation);
    schedule();
  }

  /** Runs a task that submits something, at once or when few enough bytes wait for the disk. */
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
      drain(whyClosed());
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
    hearNotices();
    WalException ended = ended();
    if (ended != null) {
      drain(ended);
      return;
    }
    if (batch.isEmpty()) {
      compose();
    }
    try {
      waitingForSegment =
          !batch.builder().isEmpty() && !makeRoom(batch.builder().length(), batch.reserved());
      if (waitingForSegment) {
        return;
      }
      commit();
    } catch (NotWrittenException full) {
      waitingForSegment = false;
      refuse(full);
      backlog.open();
      return;
    }
    backlog.open();
    housekeeping.afterBatch(log.segment());
    nextSegment.prepareAhead();
  }

  private void hearNotices() {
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
        next.complete(new WalFullException(storage.describe(), nextSegment.lack()));
      } else {
        bytes += next.bytes();
        batch.add(next);
      }
      next = queue.peek();
    }
    batch.reserve(batch.isRefusedWhenFull() ? settings.reservedBytes() : 0);
  }

  /** While there is no next segment, what is left of this one is kept for deletions. */
  private boolean isRefused(WalOperation operation) {
    int reserved = operation.isRefusedWhenFull() ? settings.reservedBytes() : 0;
    return nextSegment.lack() != null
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
   * Makes room for a batch, in the next segment if need be; false if that is not prepared yet.
   *
   * @param reserved what must be left behind it, unless the next segment exists
   */
  private boolean makeRoom(int length, int reserved) throws IOException {
    log.open();
    if (log.hasRoomFor(length + (nextSegment.isThere() ? 0 : reserved))) {
      return true;
    }
    return leaveSegment(length);
  }

  /** Goes on to the next segment although this one has room, or else has that one prepared. */
  void tryToLeaveSegment() {
    try {
      log.open();
      if (batch.isEmpty() && leaveSegment(0)) {
        armIdleTimer();
      }
    } catch (NotWrittenException full) {
      LOG.debug("Write-ahead log [{}] stays in its segment", storage.describe(), full);
    } catch (IOException broken) {
      fail(broken);
    }
  }

  long segment() {
    return log.segment();
  }

  private boolean leaveSegment(int length) throws IOException {
    if (!nextSegment.takes(length)) {
      nextSegment.prepare(length);
      return false;
    }
    long sealed = log.segment();
    housekeeping.supply().remember(sealed, log.seal());
    nextSegment.used();
    log.open();
    return true;
  }

  /** What waits for a segment either goes into the one that is there, or is refused. */
  void noLargerSegment(Exception lack) {
    if (waitingForSegment) {
      waitingForSegment = false;
      if (!nextSegment.takes(batch.builder().length())) {
        refuse(lack);
      }
    }
  }

  /**
   * Takes out of the batch that is to be written what makes the disk fuller; if that is nothing,
   * all of it. The log is as it was.
   */
  private void refuse(Exception lack) {
    if (!refusing) {
      refusing = true;
      LOG.warn(
          "Write-ahead log [{}] refuses writes until there is space", storage.describe(), lack);
    }
    boolean all = !batch.isRefusedWhenFull();
    List<WalOperation> operations = List.copyOf(batch.operations());
    batch.reset();
    WalFullException full = new WalFullException(storage.describe(), lack);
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

  /** Marks the log if nothing was written since the timer was set; else waits once more. */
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

  /** Runs something under the writer's lock, on its executor. */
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
      LOG.debug("Write-ahead log [{}]: nothing runs in the background", storage.describe());
    }
  }

  /** Latches the store: from now on everything fails, until the process restarts. */
  void fail(Throwable cause) {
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

  /** Runs a task in the background once the store has met damage. The task may close the store. */
  void afterDamage(Runnable task) {
    var unused = damageFound.thenRunAsync(task, executors.background());
  }

  private void drain(WalException reason) {
    for (WalOperation operation : batch.operations()) {
      operation.complete(reason);
    }
    batch.reset();
    notices.clear();
    backlog.openForAll();
    for (WalOperation next = queue.poll(); next != null; next = queue.poll()) {
      next.complete(reason);
    }
  }

  /** Whether the files are given up, so that nothing can be read any more either. */
  boolean isClosed() {
    return closed;
  }

  /** The answer of a closed store. It keeps an earlier failure, by which members decide. */
  WalClosedException whyClosed() {
    return new WalClosedException(storage.describe(), failure);
  }

  WalExecutors executors() {
    return executors;
  }

  /** Why nothing is done any more, or null. */
  @Nullable WalException ended() {
    WalFailedException failed = failure;
    if (failed != null) {
      return failed;
    }
    return closed ? whyClosed() : null;
  }

  Housekeeping housekeeping() {
    return housekeeping;
  }

  WalCounters counters() {
    return new WalCounters(
        log.flushes(), log.flushNanos(), batches.get(), events.get(), log.bytes(), backlog.bytes());
  }

  /** Ends writing, with a mark if all is well; whatever still waits fails. */
  void close() throws IOException {
    closed = true;
    housekeeping.close();
    lock.lock();
    try {
      drain(whyClosed());
      if (failure == null) {
        log.mark();
      }
    } catch (NotWrittenException full) {
      LOG.debug("Write-ahead log [{}] ends without a mark", storage.describe(), full);
    } finally {
      lock.unlock();
      log.close();
    }
  }
}
