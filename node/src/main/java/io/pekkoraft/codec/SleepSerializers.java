package io.pekkoraft.codec;

import com.esotericsoftware.kryo.kryo5.io.Input;
import com.esotericsoftware.kryo.kryo5.io.Output;
import io.pekkoraft.layout.Fields;
import io.pekkoraft.layout.Limits;
import io.pekkoraft.layout.LogValues;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.message.Sleep;
import io.pekkoraft.message.WakeUp;
import java.util.ArrayList;
import java.util.List;

/** Serializers for the messages with which an idle group goes to sleep and wakes. */
final class SleepSerializers {

  private SleepSerializers() {}

  /** Layout: term, send time, absent members. */
  static final class OfSleep extends MessageSerializer<Sleep> {
    @Override
    void write(Output output, Sleep sleep) {
      Fields.writeCounter(output, "term", sleep.term());
      output.writeLong(sleep.sentNanos());
      Fields.writeCount(output, "absent members", sleep.absent().size(), Limits.MAX_MEMBERS);
      sleep.absent().forEach(member -> LogValues.writeNode(output, member));
    }

    @Override
    Sleep read(Input input) {
      long term = Fields.readCounter(input, "term");
      long sentNanos = input.readLong();
      int count = Fields.readCount(input, "absent members", Limits.MAX_MEMBERS, 1);
      List<NodeId> absent = new ArrayList<>(count);
      for (int i = 0; i < count; i++) {
        absent.add(LogValues.readNode(input));
      }
      return new Sleep(term, sentNanos, absent);
    }
  }

  /** Layout: term. */
  static final class OfWakeUp extends MessageSerializer<WakeUp> {
    @Override
    void write(Output output, WakeUp wakeUp) {
      Fields.writeCounter(output, "term", wakeUp.term());
    }

    @Override
    WakeUp read(Input input) {
      return new WakeUp(Fields.readCounter(input, "term"));
    }
  }
}
