package io.pekkoraft.machine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pekkoraft.api.CapturedState;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UTFDataFormatException;
import org.junit.jupiter.api.Test;

class SnapshotSourceTest {
  private int closings;

  private final MachineAdapter machine =
      new Witness() {
        @Override
        public CapturedState capture() {
          return new CapturedState() {
            @Override
            public void writeTo(OutputStream out) {}

            @Override
            public void close() {
              closings++;
            }
          };
        }
      };

  @Test
  void a_captured_state_is_closed_if_the_protocol_state_cannot_be_captured() throws IOException {
    ProtocolState own = unwritableState();

    assertThatThrownBy(() -> SnapshotSource.of(machine, own, /* mayBeList= */ false))
        .isInstanceOf(UTFDataFormatException.class);

    assertThat(closings).isEqualTo(1);
  }

  /**
   * Stands in for tables whose copy exhausts the heap. The name of its timer consists of zeros,
   * which are read as one byte each but written as two, so the name is too long to be written.
   */
  private static ProtocolState unwritableState() throws IOException {
    byte[] name = new byte[40_000];
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    DataOutputStream out = new DataOutputStream(bytes);
    out.writeInt(2); // the first format with timers
    out.writeLong(1); // the log time
    out.writeInt(0); // the number of sessions
    out.writeInt(1); // the number of running timers
    out.writeShort(name.length);
    out.write(name);
    out.writeLong(2); // the due time
    out.writeInt(0); // the number of timers that await a timestamp
    return ProtocolState.read(new ByteArrayInputStream(bytes.toByteArray()));
  }
}
