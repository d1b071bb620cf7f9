package io.pekkoraft.codec;

import com.esotericsoftware.kryo.kryo5.io.Input;
import com.esotericsoftware.kryo.kryo5.io.Output;
import io.pekkoraft.layout.Fields;
import io.pekkoraft.message.Sleep;
import io.pekkoraft.message.WakeUp;

/** The messages with which an idle group goes to sleep and wakes. */
final class SleepSerializers {

  private SleepSerializers() {}

  /** Term, clock. */
  static final class OfSleep extends MessageSerializer<Sleep> {
    @Override
    void write(Output output, Sleep sleep) {
      Fields.writeCounter(output, "term", sleep.term());
      output.writeLong(sleep.sentNanos());
    }

    @Override
    Sleep read(Input input) {
      long term = Fields.readCounter(input, "term");
      return new Sleep(term, input.readLong());
    }
  }

  /** Term. */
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
