package io.pekkoraft.cluster.remote;

import com.esotericsoftware.kryo.kryo5.io.Input;
import com.esotericsoftware.kryo.kryo5.io.Output;
import io.pekkoraft.api.WaitingEffects;
import io.pekkoraft.layout.Fields;
import io.pekkoraft.machine.EffectWatch;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Encodes and decodes {@link RemoteQuestion.Effects} and its answer; see docs/internals/format.md.
 */
final class EffectsCodec {
  static final int EFFECTS = 50;

  private static final int MIN_ENTRY_BYTES = 4;

  private EffectsCodec() {}

  static void write(Output output, RemoteQuestion.Effects question) {
    output.writeByte(EFFECTS);
    Fields.writeName(output, question.group());
    Fields.writeReason(output, question.giveUp());
    AdminCodec.writeTimeout(output, question.timeout());
  }

  static RemoteQuestion.Effects question(Input input) {
    return new RemoteQuestion.Effects(
        Fields.readName(input), Fields.readReason(input), AdminCodec.readTimeout(input));
  }

  static void write(Output output, RemoteAnswer.Effects answer) {
    output.writeByte(EFFECTS);
    Fields.writeCounter(output, "count", answer.waiting().count());
    List<WaitingEffects.Entry> oldest = answer.waiting().oldest();
    Fields.writeCount(output, "effects", oldest.size(), EffectWatch.MOST_LISTED);
    for (WaitingEffects.Entry entry : oldest) {
      Fields.writeName(output, entry.id());
      Fields.writeCounter(output, "age", Math.max(0, entry.age().toMillis()));
      Fields.writeCounter(output, "failures", entry.failures());
      Fields.writeReason(output, entry.lastFailure());
    }
    Fields.writeReason(output, answer.failure());
  }

  static RemoteAnswer.Effects answer(Input input) {
    int count = readInt(input, "count");
    int listed = Fields.readCount(input, "effects", EffectWatch.MOST_LISTED, MIN_ENTRY_BYTES);
    List<WaitingEffects.Entry> oldest = new ArrayList<>(listed);
    for (int i = 0; i < listed; i++) {
      oldest.add(
          new WaitingEffects.Entry(
              Fields.readName(input),
              Duration.ofMillis(Fields.readCounter(input, "age")),
              readInt(input, "failures"),
              Fields.readReason(input)));
    }
    return new RemoteAnswer.Effects(new WaitingEffects(count, oldest), Fields.readReason(input));
  }

  private static int readInt(Input input, String field) {
    return (int) Math.min(Integer.MAX_VALUE, Fields.readCounter(input, field));
  }
}
