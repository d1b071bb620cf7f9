package io.pekkoraft.cluster.directory;

import static io.pekkoraft.cluster.directory.DataDirectory.IDENTITY;

import io.pekkoraft.cluster.OperatorException;
import io.pekkoraft.cluster.address.Incarnation;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.persistence.file.DirectoryInUseException;
import io.pekkoraft.persistence.file.DurableText;
import io.pekkoraft.persistence.file.Storage;
import io.pekkoraft.persistence.file.StorageFile;
import io.pekkoraft.persistence.file.StorageProvider;
import io.pekkoraft.persistence.file.StoreDirectories;
import io.pekkoraft.persistence.tool.LogOwner;
import io.pekkoraft.persistence.wal.format.UnsupportedWalVersionException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The owner of a data directory and the incarnations of its members, as read from the files
 * IDENTITY and INCARNATIONS.
 *
 * <p>If either file is damaged or lost, this node's member of each group gets a new incarnation,
 * and that incarnation has no log. Each member then detects the missing log, and rejoins its group
 * like any member that has lost its data.
 *
 * @param incarnations the incarnation of the current local member, by group name. A group is listed
 *     only if its first local member was replaced or deleted
 */
public record Ownership(LocalNode owner, Map<String, Long> incarnations) {
  private static final Logger LOG = LoggerFactory.getLogger(Ownership.class);

  /** The maximum number of bytes to read from a damaged file. Valid files are smaller. */
  private static final int MAX_BYTES = 1 << 20;

  /**
   * Describes the node that opens a directory and claims to own it.
   *
   * @param witness whether the node is a witness. This cannot change once the directory exists
   * @param comesBack whether the node rejoins automatically after it has lost data
   * @param knowsOthers whether its settings name other members
   */
  public record Claim(
      String cluster, NodeId node, boolean witness, boolean comesBack, boolean knowsOthers) {
    Claim(String cluster, NodeId node, boolean witness, boolean comesBack) {
      this(cluster, node, witness, comesBack, true);
    }
  }

  /**
   * Reads the files, or writes them for a new directory. Blocks.
   *
   * @param files the open storage of {@code directory}
   * @throws OperatorException if the directory belongs to another node, or needs manual repair
   */
  static Ownership of(
      StorageProvider provider, Path directory, Storage files, Claim claim, LongSupplier random)
      throws IOException {
    return new Reader(provider, directory, files, claim, random).read();
  }

  private record Reader(
      StorageProvider provider, Path directory, Storage files, Claim claim, LongSupplier random) {

    Ownership read() throws IOException {
      if (!files.list().contains(IDENTITY) && groups().isEmpty()) {
        LocalNode fresh = fresh();
        DurableText.replace(files, IDENTITY, IdentityFile.write(fresh));
        return new Ownership(fresh, new TreeMap<>());
      }
      // The previous process may have been killed after it renamed a file, but before the rename
      // was durable.
      files.syncDirectory();
      LocalNode owner =
          files.list().contains(IDENTITY) ? parse(IDENTITY, IdentityFile::read) : null;
      Map<String, Long> incarnations =
          files.list().contains(IncarnationsFile.NAME)
              ? parse(IncarnationsFile.NAME, IncarnationsFile::parse)
              : new TreeMap<>();
      if (owner == null) {
        requireOwnRemains();
        Ownership replaced = replaceMembers(fresh(), IDENTITY);
        // IDENTITY is written last, so that the repair is repeated after a crash.
        DurableText.replace(files, IDENTITY, IdentityFile.write(replaced.owner()));
        return replaced;
      }
      requireNames(owner.cluster(), owner.id().value());
      requireKind(owner);
      return incarnations == null
          ? replaceMembers(owner, IncarnationsFile.NAME)
          : new Ownership(owner, incarnations);
    }

    private LocalNode fresh() {
      return new LocalNode(claim.cluster(), claim.node(), random.getAsLong(), claim.witness());
    }

    private List<String> groups() throws IOException {
      return provider.directories(directory).stream()
          .filter(name -> name.startsWith(DataDirectory.GROUP))
          .map(name -> name.substring(DataDirectory.GROUP.length()))
          .toList();
    }

    /**
     * Returns null if the file is damaged. A file that has a valid checksum but cannot be parsed is
     * assumed to come from a newer version.
     */
    private <T> @Nullable T parse(String file, Function<String, T> parser) throws IOException {
      String text;
      try {
        text = DurableText.read(files, file);
      } catch (IllegalArgumentException damaged) {
        return null;
      }
      try {
        return parser.apply(text);
      } catch (IllegalArgumentException unknown) {
        throw ofNewerVersion(file + ": " + unknown.getMessage());
      }
    }

    private OperatorException ofNewerVersion(String what) {
      return DataDirectory.refuse(
          directory, "was written by a newer version (" + what + "). Start that version");
    }

    private Ownership replaceMembers(LocalNode owner, String lost) throws IOException {
      if (!claim.comesBack() || !(claim.knowsOthers() || haveAllGroupsGrown()) || hasOnlyCopy()) {
        throw OperatorException.refused(
            "NEEDS_READMISSION: the data directory "
                + directory
                + " "
                + has(lost)
                + ". Put the file back, or remove this member, rename the directory, and let it"
                + " join with an empty data directory. If no majority is left without this member,"
                + " run bin/raft recover.");
      }
      LOG.warn(
          "the data directory {} {}: this node comes back to its groups as a new member",
          directory,
          has(lost));
      keepCopy(lost);
      Map<String, Long> incarnations = new TreeMap<>();
      for (String group : groups()) {
        incarnations.put(group, Incarnation.another(owner.incarnation(), random.getAsLong()));
      }
      IncarnationsFile.write(files, incarnations);
      return new Ownership(owner, incarnations);
    }

    private boolean haveAllGroupsGrown() throws IOException {
      return groups().stream().allMatch(group -> new GrowthMark(files, group).isSet());
    }

    private boolean hasOnlyCopy() throws IOException {
      for (String group : groups()) {
        try (Storage ofGroup = provider.open(directory.resolve(DataDirectory.GROUP + group))) {
          if (ofGroup.list().contains(GroupDirectory.ONLY_COPY)) {
            return true;
          }
        }
      }
      return false;
    }

    private String has(String lost) throws IOException {
      return (files.list().contains(lost) ? "has a damaged " : "has no ") + lost + " file";
    }

    private void keepCopy(String file) throws IOException {
      byte[] bytes = remains(file);
      if (bytes.length == 0) {
        return;
      }
      String name = DataDirectory.SET_ASIDE + file + "-";
      List<String> taken = files.list();
      int number = 1;
      while (taken.contains(name + number)) {
        number++;
      }
      try (StorageFile copy = files.create(name + number)) {
        copy.write(0, bytes, 0, bytes.length);
        copy.flush();
      }
    }

    private byte[] remains(String name) throws IOException {
      if (!files.list().contains(name)) {
        return new byte[0];
      }
      try (StorageFile file = files.openForReading(name)) {
        byte[] bytes = new byte[(int) Math.min(file.size(), MAX_BYTES)];
        file.read(0, bytes, 0, bytes.length);
        return bytes;
      }
    }

    /**
     * Checks that the directory belongs to this node, when it has no valid IDENTITY file. The owner
     * is read from the write-ahead log or, if the log is unavailable, from the readable parts of
     * the damaged IDENTITY file.
     */
    private void requireOwnRemains() throws IOException {
      List<LogOwner> owners = ownersOfLog();
      if (owners.isEmpty()) {
        String left = new String(remains(IDENTITY), StandardCharsets.UTF_8);
        if (!left.contains(IdentityFile.names(claim.cluster(), claim.node()))) {
          throw DataDirectory.refuse(
              directory,
              has(IDENTITY)
                  + ", and no log in it identifies its owner. Put the file back, or rename the"
                  + " directory and keep it: this node then comes back as a new member");
        }
      } else if (!owners.contains(new LogOwner(claim.cluster(), claim.node().value()))) {
        requireNames(owners.get(0).cluster(), owners.get(0).node());
      }
    }

    private List<LogOwner> ownersOfLog() throws IOException {
      if (!provider.directories(directory).contains(StoreDirectories.JOURNAL)) {
        return List.of();
      }
      try (Storage journal = provider.open(directory.resolve(StoreDirectories.JOURNAL))) {
        return LogOwner.allIn(journal);
      } catch (DirectoryInUseException byPersistentActorsOfTheApplication) {
        return List.of();
      } catch (UnsupportedWalVersionException newer) {
        throw ofNewerVersion(String.valueOf(newer.getMessage()));
      }
    }

    private void requireNames(String cluster, String node) {
      if (!cluster.equals(claim.cluster())) {
        throw belongsTo(
            "the cluster '%s', not '%s' (pekko-raft.node.cluster)"
                .formatted(cluster, claim.cluster()));
      }
      if (!node.equals(claim.node().value())) {
        throw belongsTo(
            "the node '%s', not '%s' (pekko-raft.node.id)".formatted(node, claim.node()));
      }
    }

    private OperatorException belongsTo(String other) {
      return DataDirectory.refuse(
          directory,
          "belongs to " + other + ". Correct the configuration, or choose another data directory");
    }

    private void requireKind(LocalNode found) {
      if (found.witness() != claim.witness()) {
        throw DataDirectory.refuse(
            directory,
            claim.witness()
                ? "belongs to a full member, and pekko-raft.node.witness is true. To make a witness"
                    + " of it, remove it from its groups, and let it join again with an empty"
                    + " directory"
                : "belongs to a witness, which has no commands. Set pekko-raft.node.witness = true"
                    + " (PEKKO_RAFT_WITNESS). To make a full member of it, remove it from its"
                    + " groups, and let it join again with an empty directory");
      }
    }
  }
}
