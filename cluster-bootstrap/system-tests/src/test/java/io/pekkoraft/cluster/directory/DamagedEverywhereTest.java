package io.pekkoraft.cluster.directory;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.cluster.Damage;
import io.pekkoraft.cluster.LostMajority;
import io.pekkoraft.cluster.Release;
import io.pekkoraft.cluster.address.Incarnation;
import io.pekkoraft.cluster.recovery.Survivor;
import io.pekkoraft.log.JournalEvent;
import io.pekkoraft.persistence.JournalSerializer;
import io.pekkoraft.persistence.JournalSettings;
import io.pekkoraft.persistence.file.DirectoryStorage;
import io.pekkoraft.persistence.file.DurableText;
import io.pekkoraft.persistence.snapshot.SnapshotInspection;
import io.pekkoraft.persistence.wal.format.WalException;
import io.pekkoraft.persistence.wal.inspection.LogInspection;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * For each piece of a group's stored data, picks one member at random and damages that member's
 * copy. Then it checks that a recovery loses no confirmed entry. {@code -Draft.damage.seeds=1000}
 * runs more seeds.
 */
@Tag("sweep")
public class DamagedEverywhereTest {
  private static final List<String> IDS = List.of("a", "b", "c");
  private static final int SEEDS = Integer.getInteger("raft.damage.seeds", 8);

  @TempDir Path directory;

  private record Place(Path file, long offset) {}

  /** The location of each piece ("part") of stored data, by the part's name and by member. */
  private static final class Parts {
    private final Map<String, Map<String, List<Place>>> places = new TreeMap<>();

    private void add(String part, Path data, String file, long offset) {
      places
          .computeIfAbsent(part, any -> new TreeMap<>())
          .computeIfAbsent(String.valueOf(data.getFileName()), any -> new ArrayList<>())
          .add(new Place(data.resolve(file), offset));
    }

    void findIn(Path data) throws IOException {
      add("identity", data, "IDENTITY", 50);
      add("identity of the log", data, "journal/store", 20);
      try (Stream<Path> files = Files.list(data.resolve("journal"))) {
        files
            .map(file -> String.valueOf(file.getFileName()))
            .filter(name -> name.endsWith(".wal"))
            .forEach(name -> add("header of " + name, data, "journal/" + name, 20));
      }
      for (String group : List.of("kv", "stock")) {
        String snapshots = "group-" + group + "/snapshots";
        try (Stream<Path> files = Files.list(data.resolve(snapshots))) {
          files
              .map(file -> String.valueOf(file.getFileName()))
              .filter(name -> name.startsWith("snapshot-"))
              .forEach(name -> add("snapshot of " + group, data, snapshots + "/" + name, 1000));
        }
      }
      findSnapshots(data);
      try (DirectoryStorage journal = DirectoryStorage.openExisting(data.resolve("journal"))) {
        LogInspection.of(journal).visit(new Events(this, data));
      }
    }

    private void findSnapshots(Path data) throws IOException {
      String descriptors = "snapshot-descriptors";
      try (DirectoryStorage files = DirectoryStorage.openExisting(data.resolve(descriptors))) {
        for (SnapshotInspection.Snapshot one : SnapshotInspection.inspect(files)) {
          if (JournalSettings.isOfGroup(one.persistenceId())) {
            String group = JournalSettings.groupOf(one.persistenceId());
            add("descriptor of " + group, data, descriptors + "/" + one.file(), 60);
          }
        }
      }
    }

    /** Flips a bit in each part, on one random member. */
    void damage(Random random) throws IOException {
      for (String part : places.keySet()) {
        damage(part, IDS.get(random.nextInt(IDS.size())));
      }
    }

    void damage(String part, String member) throws IOException {
      for (Place place :
          Objects.requireNonNull(places.get(part), part).getOrDefault(member, List.of())) {
        byte[] bytes = Files.readAllBytes(place.file());
        bytes[(int) place.offset()] ^= 1;
        Files.write(place.file(), bytes);
      }
    }
  }

  /**
   * Adds the records of the write-ahead log to the parts. A record with Raft entries is named after
   * the index of its first entry, because the record's sequence number differs between members.
   */
  private record Events(Parts parts, Path data) implements LogInspection.Visitor {
    @Override
    public void batch(LogInspection.Batch batch) {
      if (!batch.kind().equals("data")) {
        String part = batch.kind() + " of " + batch.file();
        parts.add(part, data, "journal/" + batch.file(), batch.offset() + 8);
      }
    }

    @Override
    public void record(LogInspection.Entry record) {
      if (record.payload().length > 0 && JournalSettings.isPersistenceId(record.persistenceId())) {
        Object event = new JournalSerializer().fromBinary(record.payload(), record.manifest());
        boolean hasEntry =
            event instanceof JournalEvent.LogBatch batch && !batch.entries().isEmpty();
        String what =
            hasEntry
                ? "entry " + ((JournalEvent.LogBatch) event).entries().get(0).index()
                : "event " + record.sequenceNr();
        String part = JournalSettings.groupOf(record.persistenceId()) + ", " + what;
        parts.add(part, data, "journal/" + record.file(), record.offset() + 40);
      } else if (record.payload().length > 0 && JournalSettings.isOfGroup(record.persistenceId())) {
        String part =
            JournalSettings.groupOf(record.persistenceId()) + ", formation " + record.sequenceNr();
        parts.add(part, data, "journal/" + record.file(), record.offset() + 40);
      }
    }

    @Override
    public void unreadable(WalException problem) {
      throw problem;
    }
  }

  /**
   * Returns the index and chain hash of each group's last entry. That hash covers all earlier
   * entries too, so equal results imply equal logs.
   *
   * @param without the number of trailing entries to ignore
   */
  public static Map<String, String> ends(Path data, int without) throws IOException {
    Map<String, String> ends = new TreeMap<>();
    PrintStream err = new PrintStream(new ByteArrayOutputStream(), true, UTF_8);
    try (Survivor survivor = Survivor.open(data, err)) {
      for (Survivor.Part part : survivor.parts()) {
        long last = part.last().index() - without;
        ends.put(part.group().group(), last + " " + part.state().log().hashAt(last));
      }
    }
    return ends;
  }

  private LostMajority inspectSurvivors() throws IOException {
    return LostMajorityTest.inspectSurvivors(
        IDS.stream().map(directory::resolve).toArray(Path[]::new));
  }

  /**
   * Damages the given parts on the given members.
   *
   * @param damage the parts and members, in the form "part: a b; other part: c"
   */
  private void damage(String damage) throws IOException {
    Parts parts = new Parts();
    for (String id : IDS) {
      parts.findIn(directory.resolve(id));
    }
    for (String one : damage.split("; ", -1)) {
      String[] partAndMembers = one.split(": ", -1);
      for (String member : partAndMembers[1].split(" ", -1)) {
        parts.damage(partAndMembers[0], member);
      }
    }
  }

  private void assertRecoversTo(Map<String, String> intact) throws IOException {
    Path recovered = directory.resolve("recovered");
    try (LostMajority lost = inspectSurvivors()) {
      lost.recoverInto(recovered, new Random(1)::nextLong);
    }
    assertThat(LostMajorityTest.verificationErrors(recovered)).isEmpty();
    assertThat(ends(recovered, 1)).isEqualTo(intact);
  }

  /** The snapshots of 'kv' end at index 105 on node a, 101 on node b and 103 on node c. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "snapshot of kv: a; descriptor of kv: b; kv, entry 104: c",
        "snapshot of kv: a; descriptor of kv: b; kv, entry 104: c; kv, formation 1: b; kv,"
            + " formation 2: b",
        "snapshot of kv: a c; descriptor of kv: b",
        "snapshot of kv: a c; descriptor of kv: b; kv, formation 1: b; kv, formation 2: b",
        "descriptor of kv: a b c"
      })
  void a_members_log_and_snapshot_remain_usable_if_the_snapshot_descriptor_is_damaged(String damage)
      throws IOException {
    Release.V0_1_0.unpack("nodes.zip", directory);
    Map<String, String> intact = ends(directory.resolve("a"), 0);
    damage(damage);
    assertRecoversTo(intact);
  }

  @ParameterizedTest
  @ValueSource(strings = {"identity: a", "descriptor of kv: a"})
  void the_only_intact_snapshot_is_used_even_if_its_member_has_lost_its_log(String more)
      throws IOException {
    Release.V0_1_0.unpack("nodes.zip", directory);
    Map<String, String> intact = ends(directory.resolve("a"), 0);
    damage("snapshot of kv: b c; " + more);
    try (Stream<Path> files = Files.list(directory.resolve("a/journal"))) {
      files.filter(file -> file.toString().endsWith(".wal")).toList().forEach(Damage.EMPTIED::to);
    }
    assertRecoversTo(intact);
  }

  @Test
  void the_only_intact_snapshot_is_used_even_if_its_member_was_readmitted() throws IOException {
    Release.V0_1_0.unpack("nodes.zip", directory);
    Path a = directory.resolve("a");
    Map<String, String> intact = ends(a, 0);
    damage("snapshot of kv: b c");
    try (DirectoryStorage files = DirectoryStorage.open(a)) {
      LocalNode member = IdentityFile.read(DurableText.read(files, DataDirectory.IDENTITY));
      long first = Incarnation.another(member.incarnation(), ~member.incarnation());
      LocalNode owner = new LocalNode(member.cluster(), member.id(), first, false);
      DurableText.replace(files, DataDirectory.IDENTITY, IdentityFile.write(owner));
      IncarnationsFile.write(files, Map.of("kv", member.incarnation()));
    }
    Files.move(a.resolve("journal"), directory.resolve("lost journal"));
    Files.move(a.resolve("snapshot-descriptors"), directory.resolve("lost descriptors"));
    assertRecoversTo(intact);
  }

  @Test
  void the_plan_reports_the_loss_when_an_entry_is_damaged_on_all_members() throws IOException {
    Release.V0_1_0.unpack("nodes.zip", directory);
    damage("kv, entry 107: a b c");
    try (LostMajority lost = inspectSurvivors()) {
      assertThat(lost.describe())
          .anyMatch(line -> line.startsWith("  lost: entries after 106,"))
          .contains("  may be lost: later entries, if none of these directories has them intact");
    }
  }

  @Test
  void nothing_is_lost_when_each_part_is_damaged_on_one_member() throws Exception {
    for (int seed = 1; seed <= SEEDS; seed++) {
      Path run = Files.createDirectory(directory.resolve("seed-" + seed));
      Release.V0_1_0.unpack("nodes.zip", run);
      Map<String, String> intact = ends(run.resolve("a"), 0);
      assertThat(intact).containsOnlyKeys("coordination", "kv", "stock");
      Parts parts = new Parts();
      for (String id : IDS) {
        parts.findIn(run.resolve(id));
      }
      Random random = new Random(seed);
      parts.damage(random);
      Path recovered = run.resolve("recovered");
      try (LostMajority lost =
          LostMajorityTest.inspectSurvivors(run.resolve("a"), run.resolve("b"), run.resolve("c"))) {
        assertThat(lost.describe())
            .anyMatch(line -> line.startsWith("  goes on from the intact entries of "));
        lost.recoverInto(recovered, random::nextLong);
      }
      assertThat(LostMajorityTest.verificationErrors(recovered)).as("seed %d", seed).isEmpty();
      assertThat(ends(recovered, 1)).as("seed %d", seed).isEqualTo(intact);
    }
  }
}
