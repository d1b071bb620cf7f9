package io.pekkoraft.persistence.file;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pekkoraft.testkit.disk.DiskModel;
import java.util.Arrays;
import java.util.BitSet;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.IntUnaryOperator;
import java.util.zip.CRC32C;

/**
 * Enumerates the disk images that a power loss can leave. The power can fail after any call that
 * modifies the storage. The unflushed writes are then lost, kept, torn at a sector boundary, or
 * partly kept. Run a workload on a {@link TracedStorage}, and then check each image:
 *
 * <pre>{@code
 * CrashImages images = CrashImages.of(storage).randomSubsets(8).seed(1);
 * images.forEach(image -> check(image.files(), image.crashPoint()));
 * }</pre>
 *
 * <p>An image is skipped if it was already visited with the same expectations (see {@link
 * #expectations}).
 */
public final class CrashImages {
  /** If at most this many changes (pieces) are unflushed, every subset of them is tried. */
  private static final int ALL_SUBSETS_UP_TO = 5;

  private final TracedStorage storage;
  private final Set<List<Long>> seen = new HashSet<>();
  private final Set<Long> distinct = new HashSet<>();
  private final Map<Kind, Integer> counts = new EnumMap<>(Kind.class);
  private IntUnaryOperator facts = crashPoint -> 0;
  private int randomSubsets = 4;
  private long seed;

  /** The outcome of the unflushed writes. */
  public enum Kind {
    LOST,
    KEPT,
    LENGTHS,
    TORN,
    REORDERED
  }

  /**
   * The files after a power loss.
   *
   * @param crashPoint the number of modifying calls before the power loss
   */
  public record Image(int crashPoint, Kind kind, Map<String, byte[]> files) {}

  /** Checks an image. */
  @FunctionalInterface
  public interface Visitor {
    void visit(Image image);
  }

  private CrashImages(TracedStorage storage) {
    this.storage = storage;
  }

  /** Returns the images for the calls that {@code storage} has recorded. */
  public static CrashImages of(TracedStorage storage) {
    return new CrashImages(storage);
  }

  /** Sets the number of random subsets to try when there are too many to try all. */
  public CrashImages randomSubsets(int count) {
    randomSubsets = count;
    return this;
  }

  public CrashImages seed(long value) {
    seed = value;
    return this;
  }

  /**
   * Sets a function that maps each crash point to a number that stands for the test's expectations
   * there, such as the count of confirmed writes. An image with the same files as an earlier one is
   * visited again only if that number differs.
   */
  public CrashImages expectations(IntUnaryOperator factsAtCrashPoint) {
    facts = factsAtCrashPoint;
    return this;
  }

  public void forEach(Visitor visitor) {
    DiskModel disk = storage.disk();
    List<TracedStorage.Step> steps = storage.steps();
    Random random = new Random(seed);
    for (int crashPoint = 0; crashPoint <= steps.size(); crashPoint++) {
      imagesAt(disk, crashPoint, random, visitor);
      if (crashPoint < steps.size()) {
        steps.get(crashPoint).applyTo(disk);
      }
    }
  }

  private void imagesAt(DiskModel disk, int crashPoint, Random random, Visitor visitor) {
    int pieces = disk.pendingPieces();
    show(crashPoint, Kind.LOST, disk.image(new BitSet()), visitor);
    if (pieces == 0) {
      return;
    }
    show(crashPoint, Kind.KEPT, disk.image(first(pieces)), visitor);
    show(crashPoint, Kind.LENGTHS, disk.imageOfLengths(), visitor);
    for (int kept = 1; kept < pieces; kept++) {
      show(crashPoint, Kind.TORN, disk.image(first(kept)), visitor);
    }
    if (pieces <= ALL_SUBSETS_UP_TO) {
      for (long subset = 1; subset < (1L << pieces) - 1; subset++) {
        BitSet kept = BitSet.valueOf(new long[] {subset});
        show(crashPoint, Kind.REORDERED, disk.image(kept), visitor);
      }
      return;
    }
    for (int one = 0; one < pieces; one++) {
      BitSet alone = new BitSet();
      alone.set(one);
      show(crashPoint, Kind.REORDERED, disk.image(alone), visitor);
      BitSet allOthers = first(pieces);
      allOthers.clear(one);
      show(crashPoint, Kind.REORDERED, disk.image(allOthers), visitor);
    }
    for (int i = 0; i < randomSubsets; i++) {
      BitSet some = new BitSet();
      for (int piece = 0; piece < pieces; piece++) {
        some.set(piece, random.nextBoolean());
      }
      show(crashPoint, Kind.REORDERED, disk.image(some), visitor);
    }
  }

  private static BitSet first(int count) {
    BitSet bits = new BitSet();
    bits.set(0, count);
    return bits;
  }

  private void show(int crashPoint, Kind kind, Map<String, byte[]> files, Visitor visitor) {
    long hash = hash(files);
    if (seen.add(List.of(hash, (long) facts.applyAsInt(crashPoint)))) {
      if (distinct.add(hash)) {
        counts.merge(kind, 1, Integer::sum);
      }
      visitor.visit(new Image(crashPoint, kind, files));
    }
  }

  /** Combines two 32-bit hashes, to make collisions between images unlikely. */
  private static long hash(Map<String, byte[]> files) {
    int hash = 1;
    CRC32C crc = new CRC32C();
    for (Map.Entry<String, byte[]> file : new TreeMap<>(files).entrySet()) {
      hash = 31 * (31 * hash + file.getKey().hashCode()) + Arrays.hashCode(file.getValue());
      crc.update(file.getKey().getBytes(UTF_8));
      crc.update(file.getValue());
    }
    return (long) hash << 32 | crc.getValue();
  }

  /** Returns whether two directories have the same file names and contents. */
  public static boolean sameFiles(Map<String, byte[]> some, Map<String, byte[]> others) {
    return some.keySet().equals(others.keySet())
        && some.entrySet().stream()
            .allMatch(file -> Arrays.equals(file.getValue(), others.get(file.getKey())));
  }

  /** Returns the number of distinct images visited. */
  public int distinct() {
    return distinct.size();
  }

  /** Returns the number of distinct images of each kind. */
  public Map<Kind, Integer> counts() {
    return Map.copyOf(counts);
  }
}
