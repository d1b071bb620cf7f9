package io.pekkoraft.cluster.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pekkoraft.log.GroupIdentity;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.persistence.file.DirectoryStorage;
import io.pekkoraft.persistence.file.DurableText;
import io.pekkoraft.persistence.snapshot.BackupFile;
import io.pekkoraft.persistence.snapshot.BackupHeader;
import io.pekkoraft.persistence.snapshot.BackupOutput;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * A directory with one backup of each group, and its manifest ({@code docs/internals/format.md},
 * "Sets of backups"). The manifest is written last, so a directory without one is unfinished.
 *
 * @param isComplete whether the set has all partitions of the journal, from one point in time
 * @param groups the backups, by group name
 * @param notes messages about the groups that have no current backup in the set
 */
public record BackupSet(
    Path directory,
    Instant time,
    boolean isComplete,
    Map<String, Entry> groups,
    List<String> notes) {
  public static final String MANIFEST = "MANIFEST";

  private static final String HEAD = "pekko-raft backup set, format ";
  private static final String FORMAT = "1";
  private static final int HEX = 16;

  /**
   * The manifest's record of one backup.
   *
   * @param source the node from which the backup was fetched
   */
  public record Entry(
      GroupIdentity group, long index, String contentHash, NodeId source, boolean isPartition) {
    public static Entry of(BackupHeader header, NodeId source, boolean isPartition) {
      return new Entry(
          header.group(), header.last().index(), header.contentHash(), source, isPartition);
    }
  }

  public static Path file(Path set, String group) {
    return set.resolve(group + StoredBackup.SUFFIX);
  }

  /** Returns the names of the journal partitions in this set. */
  List<String> partitions() {
    return groups.keySet().stream()
        .filter(name -> Objects.requireNonNull(groups.get(name)).isPartition())
        .toList();
  }

  /**
   * Verifies a group's backup by reading it completely. Blocks.
   *
   * @throws IOException if it is missing, damaged, or not the one that the manifest names
   */
  public StoredBackup verify(Entry entry) throws IOException {
    Path file = file(directory, entry.group().group());
    BackupHeader header = BackupFile.verify(file);
    if (!header.group().equals(entry.group()) || !lists(header)) {
      throw new IOException(file + " does not belong to this set");
    }
    return new StoredBackup(file, header);
  }

  /** Whether the manifest lists exactly this backup. */
  public boolean lists(BackupHeader header) {
    Entry entry = groups.get(header.group().group());
    return entry != null && entry.equals(Entry.of(header, entry.source(), entry.isPartition()));
  }

  /** Writes the manifest, which marks the set as finished. Blocks. */
  public void writeManifest() throws IOException {
    StringBuilder text = new StringBuilder(HEAD + FORMAT + "\n");
    text.append("time = %s\ncomplete = %b\n".formatted(time, isComplete));
    for (Entry entry : groups.values()) {
      GroupIdentity group = entry.group();
      BackupFile.header(file(directory, group.group())); // fails if another run deleted the file
      text.append(
          String.join(
              " ",
              entry.isPartition() ? "partition =" : "group =",
              group.group(),
              group.cluster(),
              HexFormat.of().toHexDigits(group.incarnation()),
              Long.toString(entry.index()),
              entry.contentHash(),
              entry.source() + "\n"));
    }
    notes.forEach(note -> text.append("note = ").append(note.replaceAll("\\s+", " ")).append('\n'));
    Path unfinished = directory.resolve(MANIFEST + ".new");
    try (OutputStream out = BackupOutput.create(unfinished)) {
      out.write(DurableText.withChecksum(text.toString()).getBytes(UTF_8));
    }
    Files.move(unfinished, directory.resolve(MANIFEST), StandardCopyOption.ATOMIC_MOVE);
    DirectoryStorage.sync(directory);
  }

  /** Reads the manifest, and none of the backups. Blocks. */
  public static BackupSet read(Path directory) throws IOException {
    Path manifest = directory.resolve(MANIFEST);
    try {
      List<String> lines =
          DurableText.checked(new String(Files.readAllBytes(manifest), UTF_8)).lines().toList();
      if (!lines.get(0).equals(HEAD + FORMAT)) {
        throw new IOException(
            "%s is a '%s', and this version reads format %s: use a newer version"
                .formatted(manifest, lines.get(0), FORMAT));
      }
      Map<String, Entry> groups = new TreeMap<>();
      for (String kind : List.of("partition", "group")) {
        for (String value : values(lines, kind)) {
          String[] fields = value.split(" ", -1);
          GroupIdentity group =
              new GroupIdentity(fields[1], fields[0], Long.parseUnsignedLong(fields[2], HEX));
          groups.put(
              fields[0],
              new Entry(
                  group,
                  Long.parseLong(fields[3]),
                  fields[4],
                  NodeId.of(fields[5]),
                  kind.equals("partition")));
        }
      }
      return new BackupSet(
          directory,
          Instant.parse(values(lines, "time").get(0)),
          Boolean.parseBoolean(values(lines, "complete").get(0)),
          groups,
          values(lines, "note"));
    } catch (IllegalArgumentException | IndexOutOfBoundsException | DateTimeException damaged) {
      throw new IOException(manifest + " is damaged: " + damaged.getMessage(), damaged);
    }
  }

  private static List<String> values(List<String> lines, String key) {
    String start = key + " = ";
    return lines.stream()
        .filter(line -> line.startsWith(start))
        .map(line -> line.substring(start.length()))
        .toList();
  }
}
