package io.pekkoraft.cluster.recovery;

import io.pekkoraft.cluster.directory.DataDirectory;
import io.pekkoraft.cluster.directory.GroupDirectory;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.LogPosition;
import io.pekkoraft.log.SnapshotDescriptor;
import io.pekkoraft.persistence.file.DirectoryStorage;
import io.pekkoraft.persistence.file.DirectoryStorageProvider;
import io.pekkoraft.persistence.snapshot.SnapshotFileInspection;
import io.pekkoraft.persistence.snapshot.StoredVerdict;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A survivor's snapshot files for one group, including those that were set aside when a member was
 * replaced. Files may be large, so each is verified only on first use.
 */
final class SurvivingSnapshots {
  private static final Pattern NAME =
      Pattern.compile("snapshot-([0-8]\\d{18})-[0-9a-f]{16}(?:\\.list)?");

  private final Map<Long, List<Path>> unverified = new HashMap<>();
  private final Map<Long, Intact> intact = new HashMap<>();
  private final List<Path> contradicted = new ArrayList<>();
  private final Path present;
  private final PrintStream err;

  /** A file that has passed verification. */
  record Intact(Path directory, SnapshotFileInspection.File file, boolean isSetAside) {
    SnapshotDescriptor describedAs(LogPosition position, long chainHash, Configuration members) {
      return new SnapshotDescriptor(
          position, chainHash, members, file.name(), file.length(), file.contentHash());
    }
  }

  /**
   * @param err receives a line for each unusable file
   */
  SurvivingSnapshots(Path data, String group, PrintStream err) throws IOException {
    this.present = data.resolve(DataDirectory.GROUP + group);
    this.err = err;
    List<String> directories = new ArrayList<>(List.of(DataDirectory.GROUP + group));
    directories.addAll(DataDirectory.setAside(new DirectoryStorageProvider(), data, group));
    for (String directory : directories) {
      Path snapshots = data.resolve(directory).resolve(GroupDirectory.SNAPSHOTS);
      if (Files.exists(snapshots.resolve(StoredVerdict.FILE))) {
        contradicted.add(snapshots);
      }
      if (Files.isDirectory(snapshots)) {
        try (Stream<Path> files = Files.list(snapshots)) {
          files.sorted().forEach(this::add);
        }
      }
    }
  }

  private void add(Path file) {
    Matcher name = NAME.matcher(String.valueOf(file.getFileName()));
    if (name.matches()) {
      unverified.computeIfAbsent(Long.valueOf(name.group(1)), any -> new ArrayList<>()).add(file);
    }
  }

  /**
   * Returns whether a majority has contradicted the member.
   *
   * @param former true to ask about the members that were set aside, instead of the present one
   */
  boolean areContradicted(boolean former) {
    return contradicted.stream().anyMatch(directory -> directory.startsWith(present) != former);
  }

  boolean isContradicted(Intact file) {
    return contradicted.contains(file.directory());
  }

  /** Returns an intact snapshot that ends at this index, or null. Blocks. */
  @Nullable Intact at(long index) {
    List<Path> files = unverified.getOrDefault(index, List.of());
    while (!intact.containsKey(index) && !files.isEmpty()) {
      verify(files.remove(0));
    }
    return intact.get(index);
  }

  private void verify(Path path) {
    Path directory = Objects.requireNonNull(path.getParent());
    try (DirectoryStorage storage = DirectoryStorage.openExisting(directory)) {
      SnapshotFileInspection.File file =
          SnapshotFileInspection.inspect(storage, String.valueOf(path.getFileName()));
      if (file.defect() == null) {
        intact.put(file.index(), new Intact(directory, file, !directory.startsWith(present)));
      } else {
        err.println(path + " cannot be used: " + file.defect());
      }
    } catch (IOException failed) {
      err.println(path + " cannot be read: " + failed);
    }
  }
}
