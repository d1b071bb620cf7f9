package io.pekkoraft.testkit.compatibility;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import com.typesafe.config.ConfigFactory;
import io.pekkoraft.machine.VaryingResults;
import io.pekkoraft.replicated.Replicated;
import io.pekkoraft.testkit.client.ReplicatedClients;
import io.pekkoraft.testkit.compatibility.RecordedRun.Step;
import java.nio.ByteBuffer;
import java.util.List;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;

/**
 * Checks one release of a program after the other. The classes of a release are in an interface
 * whose name ends with its number, and {@link #forNext} gives a recording the next release's names.
 */
final class Releases implements AutoCloseable {
  interface Cbor {}

  /** The first byte of a result that has a reply. */
  private static final byte REPLIED = (byte) 0xD0;

  private final ActorSystem<?> system;

  /**
   * @param settings further serializers
   */
  Releases(String settings) {
    String binding = "pekko.actor.serialization-bindings { \"%s\" = jackson-cbor }\n";
    system =
        ReplicatedClients.newSystem(
            ConfigFactory.load(
                ConfigFactory.parseString(binding.formatted(Cbor.class.getName()) + settings)));
  }

  ActorSystem<?> system() {
    return system;
  }

  BuildVerdict check(@Nullable String recorded, Replicated<?> definition, Object... examples) {
    return BuildVerdict.of(definition, List.of(examples), recorded, system);
  }

  /** Returns the names by which the findings can be accepted, and the text of the others. */
  static List<String> names(BuildVerdict verdict) {
    return verdict.findings().stream()
        .map(it -> it.waiver() == null ? it.change() : it.waiver().name())
        .toList();
  }

  String forNext(BuildVerdict release) {
    RecordedBuild old = RecordingText.read(release.text());
    RecordedBuild next =
        new RecordedBuild(
            old.format(),
            old.group(),
            old.contextVersion(),
            old.unchecked(),
            old.types(),
            old.runs().stream().map(this::renamedRun).toList(),
            old.upgrades().stream().map(this::renamedRun).toList());
    return renamed(RecordingText.write(next, _ -> ""));
  }

  private RecordedRun renamedRun(RecordedRun run) {
    return new RecordedRun(
        run.version(), renamed(run.empty()), run.steps().stream().map(this::renamedStep).toList());
  }

  private Step renamedStep(Step step) {
    // The digest is a sum over the bytes, so a new name changes both forms alike.
    long change = digestOf(renamed(step.reply())) - digestOf(step.reply());
    return new Step(
        renamed(step.command()),
        renamed(step.reply()),
        "%016x".formatted(Long.parseUnsignedLong(step.digest(), 16) + change),
        renamed(step.state()),
        step.requests().stream().map(it -> new Request(it.line(), renamed(it.value()))).toList());
  }

  private long digestOf(RecordedValue value) {
    byte[] reply = value.bytes();
    byte[] result = ByteBuffer.allocate(1 + reply.length).put(REPLIED).put(reply).array();
    var machine =
        (VaryingResults) Replicated.of("sum", 0L, Long.class, Long::sum).stateMachine(system);
    return reply.length == 1 ? 0 : machine.digestOf(result); // one byte stands for no reply
  }

  private static RecordedValue renamed(RecordedValue value) {
    return RecordedValue.of(renamed(new String(value.bytes(), ISO_8859_1)).getBytes(ISO_8859_1));
  }

  private static String renamed(String text) {
    return text.replace("2$", "3$").replace("1$", "2$");
  }

  @Override
  public void close() {
    system.terminate();
  }
}
