package io.pekkoraft.simulated;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.esotericsoftware.kryo.kryo5.Kryo;
import com.esotericsoftware.kryo.kryo5.io.Input;
import com.esotericsoftware.kryo.kryo5.io.Output;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.replicated.Replicated;
import io.pekkoraft.replicated.ReplicatedRef;
import io.pekkoraft.simulated.DrawnState.Part;
import io.pekkoraft.simulated.DrawnState.Parts;
import io.pekkoraft.simulated.DrawnState.Step;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.serialization.SerializerWithStringManifest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.slf4j.LoggerFactory;

/**
 * Applies random commands to replicated states with various field types, while members take
 * snapshots, restart and change the leader. Each reply is compared with that of an unreplicated
 * reference state. {@code -Draft.states.seeds=N} runs more seeds.
 */
@ExtendWith(QuietLog.class)
@Tag("slow")
final class SerializedStatesTest {
  private static final List<Part> LOSSY =
      Stream.of(Part.values()).filter(part -> !part.survivesJackson).toList();
  private static final int SEEDS = Integer.getInteger("raft.states.seeds", LOSSY.size());
  private static final int STEPS = 90;

  private final Logger log = (Logger) LoggerFactory.getLogger(Replicated.class);
  private final ListAppender<ILoggingEvent> warnings = new ListAppender<>();

  /**
   * A serializer that preserves the classes of objects and shared references between them, as the
   * usual Kryo serializer for Pekko does.
   */
  public static final class KryoSerializer extends SerializerWithStringManifest {
    private final Kryo kryo = new Kryo();

    public KryoSerializer() {
      kryo.setRegistrationRequired(false);
      kryo.setReferences(true);
    }

    @Override
    public int identifier() {
      return 7002;
    }

    @Override
    public String manifest(Object value) {
      return "";
    }

    @Override
    public byte[] toBinary(Object value) {
      Output output = new Output(256, -1);
      kryo.writeClassAndObject(output, value);
      return output.toBytes();
    }

    @Override
    public Object fromBinary(byte[] bytes, String manifest) {
      return kryo.readClassAndObject(new Input(bytes));
    }
  }

  @BeforeEach
  void listen() {
    warnings.start();
    log.addAppender(warnings);
    log.setLevel(Level.WARN);
    log.setAdditive(false);
  }

  @AfterEach
  void stopListening() {
    log.setAdditive(true);
    log.setLevel(null);
    log.detachAppender(warnings);
  }

  @Test
  void with_jackson_a_lossy_state_is_reported_and_gives_no_wrong_reply() {
    for (int seed = 0; seed < SEEDS; seed++) {
      List<Part> parts = new ArrayList<>(harmless(seed).subList(0, 2));
      parts.add(LOSSY.get(seed % LOSSY.size()));
      run(seed, "jackson-cbor", parts);
      assertThat(warnings.list).as("seed %d with %s", seed, parts).isNotEmpty();
    }
  }

  @Test
  void with_jackson_states_that_survive_serialization_give_correct_replies_and_no_warning() {
    for (long seed = 0; seed <= SEEDS / 4; seed++) {
      run(seed, "jackson-cbor", harmless(seed));
      assertThat(warnings.list).as("seed %d", seed).isEmpty();
    }
  }

  @Test
  void with_kryo_all_states_give_correct_replies_and_no_warning() {
    for (long seed = 0; seed <= SEEDS / 4; seed++) {
      run(seed, "kryo", List.of(Part.values()));
      assertThat(warnings.list).as("seed %d", seed).isEmpty();
    }
  }

  private static List<Part> harmless(long seed) {
    List<Part> parts = new ArrayList<>(List.of(Part.values()));
    parts.removeAll(LOSSY);
    Collections.shuffle(parts, new Random(seed));
    return parts;
  }

  private void run(long seed, String serializer, List<Part> parts) {
    warnings.list.clear();
    Random random = new Random(seed);
    IdentityHashMap<ActorSystem<?>, ReplicatedRef<Parts>> refs = new IdentityHashMap<>();
    ApplicationTestKit kit =
        ApplicationTestKit.of(
                system -> refs.put(system, PekkoRaft.get(system).start(new DrawnState())))
            .seed(seed)
            .toleratingLossyStates()
            .config("pekko.actor.serializers.kryo = \"" + KryoSerializer.class.getName() + "\"")
            .config(
                "pekko.actor.serialization-bindings { \"%s\" = %s }"
                    .formatted(DrawnState.Stored.class.getName(), serializer));
    Parts reference = new DrawnState().emptyState();
    try (ThreeMembers group = new ThreeMembers(kit)) {
      if (parts.stream().anyMatch(LOSSY::contains)) {
        group.cluster.expectError(IllegalStateException.class); // the members' results differ
      }
      for (int i = 1; i <= STEPS; i++) {
        String at = group.cluster.names().get(random.nextInt(3));
        if (i % 20 == 0) {
          restoreAndLead(group, at, random);
        }
        Part part = parts.get(random.nextInt(parts.size()));
        Step step = new Step(part, "" + random.nextInt(100, 1000), random.nextInt(3) == 0);
        var ref = Objects.requireNonNull(refs.get(group.cluster.system(at)));
        assertThat(group.<String>ask(at, member -> ref.ask(step)))
            .as("seed %d: %s", seed, step)
            .isEqualTo(DrawnState.run(reference, step));
      }
      group.cluster.elapse(Duration.ofSeconds(1));
      assertThat(group.cluster.names())
          .allMatch(at -> !warnings.list.isEmpty() || group.status(at).reason().isEmpty());
    }
  }

  /**
   * Restarts a member from a snapshot, and usually makes it the leader. A failed snapshot is
   * ignored, because the state may not survive its serializer at the moment.
   */
  private static void restoreAndLead(ThreeMembers group, String at, Random random) {
    group.ask(at, member -> member.snapshot(ThreeMembers.TIMEOUT).exceptionally(refused -> 0L));
    group.cluster.elapse(Duration.ofMillis(100));
    group.cluster.crash(at);
    group.cluster.start(at);
    group.ask(at, member -> member.whenReady(ThreeMembers.TIMEOUT));
    String leader = Objects.requireNonNull(group.status(at).leader()).value();
    if (random.nextInt(4) > 0) {
      group.ask(leader, member -> member.transferLeadership(NodeId.of(at), ThreeMembers.TIMEOUT));
    }
  }
}
