package io.pekkoraft.server.kv;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.CommandContext;
import io.pekkoraft.structures.Command;
import io.pekkoraft.structures.Command.Change;
import io.pekkoraft.structures.Layout;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class ServerStateTest {
  private record Now(long index) implements CommandContext {
    @Override
    public int version() {
      return 1;
    }

    @Override
    public long term() {
      return 1;
    }

    @Override
    public Duration time() {
      return Duration.ZERO;
    }

    @Override
    public long session() {
      return 0;
    }

    @Override
    public void startTimer(String name, Duration after) {}

    @Override
    public void cancelTimer(String name) {}

    @Override
    public void effect(byte[] content) {}
  }

  private static byte[] snapshot(ServerState state) throws IOException {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    state.writeSnapshot(out);
    return out.toByteArray();
  }

  @Test
  void a_snapshot_holds_both_and_one_of_the_store_alone_opens() throws IOException {
    byte[] put = new KeyValueCommand.Put("k", "v".getBytes(UTF_8)).toBytes();
    KeyValueStore released = new KeyValueStore();
    released.apply(1, put);
    ByteArrayOutputStream old = new ByteArrayOutputStream();
    released.writeSnapshot(old);

    ServerState state = new ServerState();
    state.apply(new Now(1), put);
    assertThat(snapshot(state)).isEqualTo(old.toByteArray());
    Change change = new Change(Change.Kind.PUT, "m/a", new byte[] {7}, 0, 0, false);
    state.apply(new Now(2), Layout.command(new Command.Update(List.of(), List.of(change))));
    byte[] both = snapshot(state);

    ServerState restored = new ServerState();
    restored.restore(new ByteArrayInputStream(both));
    assertThat(snapshot(restored)).isEqualTo(both);
    assertThat(restored.store().view().entries()).containsOnlyKeys("k");
    restored.restore(new ByteArrayInputStream(old.toByteArray()));
    assertThat(restored.structures().isNew()).isTrue();
    assertThat(snapshot(restored)).isEqualTo(old.toByteArray());
  }
}
