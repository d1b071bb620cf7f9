package io.pekkoraft.cluster.remote;

import com.esotericsoftware.kryo.kryo5.io.Input;
import com.esotericsoftware.kryo.kryo5.io.Output;
import io.pekkoraft.cluster.remote.RemoteAnswer.Founder;
import io.pekkoraft.cluster.remote.RemoteAnswer.Uninitialized;
import io.pekkoraft.layout.Fields;
import io.pekkoraft.layout.LogValues;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * Encodes the messages about forming groups for {@link AdminCodec}. A request and its reply share a
 * type byte.
 */
final class FormingCodec {
  static final int FOUNDING = 20;
  static final int INIT = 21;

  private static final int MAX_GROUPS = 10_000;

  private FormingCodec() {}

  static void write(Output output, RemoteQuestion.Founding question) {
    output.writeByte(FOUNDING);
    writeAll(output, question.groups(), Fields::writeName);
    writeByGroup(output, question.permitted(), LogValues::writeConfiguration);
    if (!question.initialized().isEmpty()) {
      writeAll(output, question.initialized(), Output::writeLong);
    }
  }

  static RemoteQuestion.Founding foundingQuestion(Input input) {
    return new RemoteQuestion.Founding(
        readAll(input, Fields::readName),
        readByGroup(input, LogValues::readConfiguration),
        Fields.remaining(input) > 0 ? readAll(input, Input::readLong) : List.of());
  }

  static void write(Output output, RemoteQuestion.Init question) {
    output.writeByte(INIT);
    writeAll(output, question.groups(), Fields::writeName);
    AdminCodec.writeTimeout(output, question.timeout());
  }

  static RemoteQuestion.Init initQuestion(Input input) {
    return new RemoteQuestion.Init(readAll(input, Fields::readName), AdminCodec.readTimeout(input));
  }

  static void write(Output output, RemoteAnswer.Founding answer) {
    output.writeByte(FOUNDING);
    Fields.writeName(output, answer.cluster());
    LogValues.writeNode(output, answer.node());
    Fields.writeBoolean(output, answer.witness());
    writeByGroup(output, answer.groups(), FormingCodec::writeFounder);
    Uninitialized directory = answer.uninitialized();
    if (directory != null) {
      Fields.writeBoolean(output, true);
      output.writeLong(directory.incarnation());
      writeAll(output, directory.waiting(), Fields::writeName);
    }
  }

  static RemoteAnswer.Founding foundingAnswer(Input input) {
    return new RemoteAnswer.Founding(
        Fields.readName(input),
        LogValues.readNode(input),
        Fields.readBoolean(input, "witness"),
        readByGroup(input, FormingCodec::readFounder),
        Fields.remaining(input) > 0 && Fields.readBoolean(input, "uninitialized")
            ? new Uninitialized(input.readLong(), readAll(input, Fields::readName))
            : null);
  }

  private static void writeFounder(Output output, Founder founder) {
    output.writeLong(founder.incarnation());
    Fields.writeName(output, founder.stage().name());
    Fields.writeReason(output, founder.remark());
  }

  private static Founder readFounder(Input input) {
    return new Founder(
        input.readLong(), Founder.Stage.valueOf(Fields.readName(input)), Fields.readReason(input));
  }

  static void write(Output output, RemoteAnswer.Init answer) {
    output.writeByte(INIT);
    writeAll(output, answer.founders(), Fields::writeName);
    writeAll(output, answer.groups(), Fields::writeName);
    writeAll(output, answer.obstacles(), Fields::writeReason);
    writeAll(output, answer.backups(), Fields::writeReason);
  }

  static RemoteAnswer.Init initAnswer(Input input) {
    return new RemoteAnswer.Init(
        readAll(input, Fields::readName),
        readAll(input, Fields::readName),
        readAll(input, Fields::readReason),
        readAll(input, Fields::readReason));
  }

  static <T> void writeAll(Output output, Collection<T> all, BiConsumer<Output, T> writer) {
    Fields.writeCount(output, "groups", all.size(), MAX_GROUPS);
    all.forEach(one -> writer.accept(output, one));
  }

  static <T> List<T> readAll(Input input, Function<Input, T> reader) {
    int count = Fields.readCount(input, "groups", MAX_GROUPS, 1);
    List<T> all = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      all.add(reader.apply(input));
    }
    return all;
  }

  private static <T> void writeByGroup(
      Output output, Map<String, T> all, BiConsumer<Output, T> writer) {
    Fields.writeCount(output, "groups", all.size(), MAX_GROUPS);
    all.forEach((group, value) -> {
      Fields.writeName(output, group);
      writer.accept(output, value);
    });
  }

  private static <T> Map<String, T> readByGroup(Input input, Function<Input, T> reader) {
    int count = Fields.readCount(input, "groups", MAX_GROUPS, 1);
    Map<String, T> all = new TreeMap<>();
    for (int i = 0; i < count; i++) {
      all.put(Fields.readName(input), reader.apply(input));
    }
    return all;
  }
}
