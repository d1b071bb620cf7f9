package io.pekkoraft.testkit.fullstack;

import io.pekkoraft.annotation.StableApi;
import io.pekkoraft.persistence.file.DirectoryInUseException;
import io.pekkoraft.persistence.file.Storage;
import io.pekkoraft.persistence.file.StorageFile;
import io.pekkoraft.persistence.file.TransientIoException;
import io.pekkoraft.persistence.file.UnreadableBlockException;
import io.pekkoraft.testkit.fullstack.process.MachineBoot;
import io.pekkoraft.testkit.fullstack.process.PowerLost;
import io.pekkoraft.testkit.fullstack.recording.WorldTrace;
import io.pekkoraft.testkit.fullstack.storage.DiskDamage;
import io.pekkoraft.testkit.fullstack.storage.SimulatedDirectory;
import io.pekkoraft.testkit.fullstack.storage.SimulatedDirectory.Call;
import io.pekkoraft.testkit.fullstack.storage.SimulatedDirectory.Change;
import io.pekkoraft.testkit.fullstack.storage.SimulatedDirectory.Guard;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.pekko.annotation.InternalApi;

/**
 * The simulated disk of a {@link Machine}. Written data is visible to readers at once, but it is
 * durable only after a flush; {@link Machine#losePower} may lose unflushed data. A test can make
 * any storage call fail, or cut the power during it.
 */
@StableApi
public final class Disk {
  private final Machine machine;
  private final SplittableRandom random;
  private final Map<String, SimulatedDirectory> directories = new TreeMap<>();
  private final Map<String, MachineBoot> owners = new TreeMap<>();
  private final Map<String, BiConsumer<Machine, String>> deletions = new TreeMap<>();
  private long leastNanos;
  private long mostNanos;
  private long calls;
  private long version;
  private long powerGoesAt = Long.MAX_VALUE;
  private int flushesUntilFailure = Integer.MAX_VALUE;
  private int directorySyncsUntilFailure = Integer.MAX_VALUE;
  private long usableBytes = Long.MAX_VALUE;
  private BooleanSupplier refuses = () -> false;
  private Predicate<String> isUnreadable = file -> false;
  private boolean copiesOnWrite;
  private boolean losesUnflushed = true;
  private long failedFlushes;
  private long refusedWrites;
  private boolean limitSeen;
  private boolean spoiled;
  private boolean hasCopiedFiles;
  private long piecesLost;
  private long piecesKept;

  Disk(Machine machine, SplittableRandom random) {
    this.machine = machine;
    this.random = random;
  }

  // --- fault injection

  /**
   * Sets the range of the disk's latency, which applies once to each batch of writes to the log,
   * and once to each snapshot file. By default, the disk takes no time.
   */
  public void setLatency(Duration least, Duration most) {
    leastNanos = least.toNanos();
    mostNanos = most.toNanos();
  }

  /**
   * Makes one flush fail, after {@code more} successful ones. Later flushes succeed again, but as
   * on Linux, the data of the failed flush is never written.
   */
  public void failFlushAfter(int more) {
    flushesUntilFailure = more;
  }

  /**
   * Makes one flush of a directory fail, after {@code more} successful ones. The directory's list
   * of files and their names is not durable until it is flushed again.
   */
  public void failDirectorySyncAfter(int more) {
    directorySyncsUntilFailure = more;
  }

  /**
   * Makes a storage call fail with a transient error whenever the supplier returns true. Reads and
   * flushes of open files never fail in this way, because on a real disk their errors are not
   * transient.
   */
  @InternalApi
  public void refuseCalls(BooleanSupplier when) {
    refuses = when;
  }

  /** Makes every read fail in the files whose paths match. Writes keep working. */
  @InternalApi
  public void failReads(Predicate<String> ofFile) {
    isUnreadable = ofFile;
  }

  private void refuseIfDue() throws IOException {
    if (refuses.getAsBoolean()) {
      throw new TransientIoException("injected: the machine refuses this call", null);
    }
  }

  /** Sets the free space: from now on, all files together can grow by this many bytes. */
  public void setUsable(long bytes) {
    usableBytes = bytes;
  }

  /**
   * Sets whether overwriting existing bytes also takes space, as on a copy-on-write file system. In
   * that mode, a write that does not fit fills the remaining space and then fails.
   */
  public void setCopiesOnWrite(boolean copies) {
    copiesOnWrite = copies;
  }

  /**
   * Sets whether a power loss may lose unflushed data. If true, which is the default, the seed
   * decides which data is lost. If false, all unflushed data survives.
   */
  public void setLosesUnflushed(boolean loses) {
    losesUnflushed = loses;
  }

  /**
   * Cuts the machine's power in the middle of a later storage call. {@code more} counts the calls
   * from now on, so 1 means the next call.
   */
  public void losePowerAfter(int more) {
    powerGoesAt = calls + more;
  }

  /**
   * Flips a bit in each event that is stored in the oldest file of the write-ahead log. A process
   * may be running meanwhile. A member detects the damage when it next reads one of those events.
   */
  public void damageOldestSegment() {
    DiskDamage.flipInOldestSegment(this);
  }

  /** Flips a bit of a file that may be in use. */
  @InternalApi
  public void flip(String path, String file, int at) throws IOException {
    version++;
    spoiled = true;
    Storage files = Objects.requireNonNull(directories.get(path)).opened(path, Guard.NONE);
    if (files.list().contains(file)) {
      try (StorageFile open = files.open(file)) {
        byte[] one = new byte[1];
        open.read(at, one, 0, 1);
        one[0] ^= 1;
        open.write(at, one, 0, 1);
        open.flush();
      }
    }
  }

  /**
   * Removes the latency, the space limit and all scheduled failures. Data that an earlier failure
   * has lost is not restored.
   */
  public void heal() {
    refuses = () -> false;
    isUnreadable = file -> false;
    setLatency(Duration.ZERO, Duration.ZERO);
    powerGoesAt = Long.MAX_VALUE;
    flushesUntilFailure = Integer.MAX_VALUE;
    directorySyncsUntilFailure = Integer.MAX_VALUE;
    usableBytes = Long.MAX_VALUE;
  }

  /**
   * Returns whether a write or flush has failed. It also returns true if a process has queried the
   * free space while {@link #setUsable} limited it, because the process may then have skipped a
   * write.
   */
  public boolean hasFailed() {
    return failedFlushes > 0 || hasLackedSpace();
  }

  /**
   * Returns whether a write has failed for lack of space, or a process has queried the free space
   * while {@link #setUsable} limited it.
   */
  boolean hasLackedSpace() {
    return refusedWrites > 0 || limitSeen;
  }

  /** Returns a description of the current fault, or an empty string if there is none. */
  @InternalApi
  public String trouble() {
    if (usableBytes != Long.MAX_VALUE) {
      return "nearly full";
    }
    return mostNanos > 0 ? "slow" : "";
  }

  /** Returns the number of modifying storage calls so far, such as writes and flushes. */
  public long calls() {
    return calls;
  }

  /** Returns a counter that increases whenever the durable data may have changed. */
  @InternalApi
  public long version() {
    return version;
  }

  /** Returns the number of failed flushes, of both files and directories. */
  public long failedFlushes() {
    return failedFlushes;
  }

  /** Returns the number of writes that failed for lack of space. */
  public long refusedWrites() {
    return refusedWrites;
  }

  /** Returns the number of sectors and directory entries that power losses have destroyed. */
  public long piecesLost() {
    return piecesLost;
  }

  /** Returns the number of unflushed sectors and directory entries that survived a power loss. */
  public long piecesKept() {
    return piecesKept;
  }

  // --- changes to the files while no process runs

  private void notInUse() {
    if (machine.isRunning()) {
      throw new IllegalStateException(
          machine.name() + " runs: end its process before changing its files");
    }
  }

  /**
   * Makes all written data durable, as the operating system does some time after a process was
   * killed.
   *
   * @throws IllegalStateException if a process is running
   */
  public void settle() {
    notInUse();
    version++;
    directories.values().forEach(SimulatedDirectory::settle);
  }

  /**
   * Corrupts a file.
   *
   * @param change modifies a copy of the file's bytes, which then replaces them
   */
  @InternalApi
  public void spoil(String path, String file, Consumer<byte[]> change) {
    version++;
    spoiled = true;
    Objects.requireNonNull(directories.get(path)).spoil(file, change);
  }

  /**
   * Flips one bit in the last write to the log. A member detects the damage when it starts, and
   * does not take part in its group from then on.
   *
   * @throws IllegalStateException if a process is running, or if there is no log
   */
  public void damage() {
    notInUse();
    DiskDamage.flipInNewestBatch(this);
  }

  /**
   * Removes a file, even though it was flushed.
   *
   * @param directory the directory of the file, such as {@code /data/journal}
   * @throws IllegalStateException if a process is running, or if there is no such file
   */
  public void lose(String directory, String file) {
    notInUse();
    version++;
    SimulatedDirectory files = directories.get(directory);
    if (files == null || !files.lose(file)) {
      throw new IllegalStateException("there is no file " + directory + "/" + file);
    }
  }

  /**
   * Removes all files, as if the disk had been replaced.
   *
   * @throws IllegalStateException if a process is running
   */
  public void wipe() {
    notInUse();
    version++;
    hasCopiedFiles = false;
    directories.values().forEach(SimulatedDirectory::wipe);
  }

  /** A copy of all files of a disk at one point in time. */
  public static final class Copy {
    private final Map<String, Map<String, byte[]>> directories = new TreeMap<>();

    /**
     * Creates a copy from real files, such as those that a tool has written.
     *
     * @param root the real directory that corresponds to the root of the disk
     */
    public static Copy readFrom(Path root) throws IOException {
      Copy copy = new Copy();
      try (Stream<Path> all = Files.walk(root)) {
        for (Path file : all.filter(Files::isRegularFile).toList()) {
          copy.directories
              .computeIfAbsent("/" + root.relativize(file.getParent()), any -> new TreeMap<>())
              .put(String.valueOf(file.getFileName()), Files.readAllBytes(file));
        }
      }
      return copy;
    }

    /**
     * Writes the copy as real files, for a tool that works on data directories.
     *
     * @param root the real directory that corresponds to the root of the disk
     */
    public void writeTo(Path root) throws IOException {
      for (var directory : directories.entrySet()) {
        Path real = Path.of(root.toString(), directory.getKey());
        for (var file : directory.getValue().entrySet()) {
          Files.write(Files.createDirectories(real).resolve(file.getKey()), file.getValue());
        }
      }
    }
  }

  /** Returns a copy of the data that is durable now. */
  public Copy copy() {
    Copy copy = new Copy();
    directories.forEach((path, directory) -> copy.directories.put(path, directory.durable()));
    return copy;
  }

  /**
   * Replaces the disk's contents with a copy, as when an operator restores a disk image. Everything
   * that was written after the copy was made is lost.
   *
   * @throws IllegalStateException if a process is running
   */
  public void putBack(Copy copy) {
    wipe();
    copy.directories.forEach((path, files) -> directories.put(path, SimulatedDirectory.of(files)));
  }

  /** Like {@link #putBack}, but as {@code cp} or {@code tar} does it, which the node notices. */
  @InternalApi
  public void putBackFiles(Copy copy) {
    putBack(copy);
    hasCopiedFiles = true;
  }

  /** Returns true from {@link #putBackFiles} until {@link #markOriginal}. */
  @InternalApi
  public boolean hasCopiedFiles() {
    return hasCopiedFiles;
  }

  @InternalApi
  public void markOriginal(MachineBoot boot) {
    hasCopiedFiles &= boot.isOver();
  }

  /** Returns whether a file was ever corrupted. */
  @InternalApi
  public boolean isSpoiled() {
    return spoiled;
  }

  /** Renames a directory tree durably. The directory must not be open. */
  @InternalApi
  public void rename(String from, String to) {
    version++;
    for (String path : List.copyOf(directories.keySet())) {
      if (path.equals(from) || path.startsWith(from + "/")) {
        directories.put(to + path.substring(from.length()), directories.remove(path));
      }
    }
  }

  /**
   * Returns the names of the non-empty subdirectories. A directory counts as non-empty until the
   * deletion of its last file is durable. Code that deletes a tree can therefore still find the
   * directory and flush it.
   */
  @InternalApi
  public List<String> directories(String path) {
    return directories.entrySet().stream()
        .filter(entry -> entry.getKey().startsWith(path + "/"))
        .filter(entry -> entry.getValue().holdsAnything())
        .map(entry -> entry.getKey().substring(path.length() + 1).split("/", 2)[0])
        .distinct()
        .toList();
  }

  // --- inspection

  /**
   * Sets a listener that is called whenever a file in the given directory is about to be deleted.
   */
  @InternalApi
  public void onDelete(String path, BiConsumer<Machine, String> listener) {
    deletions.put(path, listener);
  }

  /**
   * Returns the data of one directory that is certain to survive a power loss now.
   *
   * @param path the path of the directory
   * @return a copy for reading
   */
  public Storage durable(String path) {
    SimulatedDirectory directory = directories.get(path);
    Map<String, byte[]> files = directory == null ? Map.of() : directory.durable();
    return SimulatedDirectory.of(files).opened(path, Guard.NONE);
  }

  // --- storage calls

  @InternalApi
  public long latencyNanos() {
    return mostNanos == 0 ? 0 : random.nextLong(leastNanos, mostNanos + 1);
  }

  @InternalApi
  public Storage open(String path, MachineBoot boot) throws IOException {
    refuseIfDue();
    MachineBoot owner = owners.get(path);
    if (owner != null && !owner.isOver()) {
      throw new DirectoryInUseException(path, "this process");
    }
    owners.put(path, boot);
    SimulatedDirectory directory =
        directories.computeIfAbsent(path, absent -> SimulatedDirectory.of(Map.of()));
    return directory.opened(path, new Owner(path, boot));
  }

  /** A process that has a directory open. */
  private final class Owner implements Guard {
    private final String path;
    private final MachineBoot boot;

    Owner(String path, MachineBoot boot) {
      this.path = path;
      this.boot = boot;
    }

    @Override
    public void call(Call call, String file, Change change) throws IOException {
      Disk.this.call(boot, path, call, file, change);
    }

    @Override
    public long usableBytes() {
      limitSeen |= usableBytes != Long.MAX_VALUE;
      return usableBytes;
    }

    @Override
    public void access() throws IOException {
      refuseIfDue();
    }

    @Override
    public void read(String file, long position) throws IOException {
      if (isUnreadable.test(path + "/" + file)) {
        throw new UnreadableBlockException(file, position, new IOException("injected: no read"));
      }
    }

    @Override
    public void closed() {
      owners.remove(path, boot);
    }
  }

  private void call(MachineBoot boot, String path, Call call, String file, Change change)
      throws IOException {
    if (boot.isOver()) {
      throw new PowerLost();
    }
    if (call != Call.FLUSH) {
      refuseIfDue();
    }
    calls++;
    WorldTrace trace = machine.world().trace();
    trace.mix(machine.world().nowNanos());
    // The file name is not hashed, because snapshot names contain the time of day.
    trace.mix(machine.name() + path + call);
    BiConsumer<Machine, String> listener = call == Call.DELETE ? deletions.get(path) : null;
    if (listener != null) {
      listener.accept(machine, file);
    }
    if (calls >= powerGoesAt) {
      powerGoesAt = Long.MAX_VALUE;
      boolean begun = call != Call.FLUSH && random.nextBoolean();
      if (begun) {
        change.happen();
      }
      machine.losePower();
      throw new PowerLost();
    }
    if (call == Call.FLUSH && flushesUntilFailure-- == 0) {
      failedFlushes++;
      machine.world().fault(machine.name(), "a flush fails: " + file);
      change.fail();
      throw new IOException("injected: the flush failed");
    }
    if (call == Call.SYNC_DIRECTORY && directorySyncsUntilFailure-- == 0) {
      failedFlushes++;
      machine.world().fault(machine.name(), "a flush of a directory fails: " + path);
      throw new IOException("injected: the flush of the directory failed");
    }
    long taken = copiesOnWrite ? change.written() : change.growth();
    if (taken > usableBytes) {
      refusedWrites++;
      if (copiesOnWrite) {
        change.happenWithin(usableBytes);
        usableBytes = 0;
      }
      throw new IOException("No space left on device");
    }
    usableBytes -= usableBytes == Long.MAX_VALUE ? 0 : taken;
    change.happen();
    if (call == Call.FLUSH || call == Call.SYNC_DIRECTORY) {
      version++;
    }
  }

  void losePower() {
    version++;
    powerGoesAt = Long.MAX_VALUE;
    flushesUntilFailure = Integer.MAX_VALUE;
    directorySyncsUntilFailure = Integer.MAX_VALUE;
    directories.forEach((path, directory) -> {
      int[] pieces = directory.losePower(random, losesUnflushed);
      piecesLost += pieces[0];
      piecesKept += pieces[1];
    });
  }
}
