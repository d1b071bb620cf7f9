package io.pekkoraft.server.kv;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.api.CommandContext;
import io.pekkoraft.structures.Command;
import io.pekkoraft.structures.Command.Change;
import io.pekkoraft.structures.Layout;
import io.pekkoraft.structures.Query;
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
  void a_page_of_a_map_holds_4_mib_for_programs_and_1_mib_for_http() {
    ServerState state = new ServerState();
    for (int index = 1; index <= 12; index++) {
      Change put = new Change(Change.Kind.PUT, "m/" + index, new byte[400_000], 0, 0, false);
      state.apply(new Now(index), Layout.command(new Command.Update(List.of(), List.of(put))));
    }
    byte[] all = Layout.query(new Query(Query.Kind.ENTRIES, "m/", "", 0));
    byte[] overHttp = new BoundedQuery(all, Integer.MAX_VALUE).toBytes();

    assertThat(Layout.answer(state.query(all)).items()).hasSize(10);
    assertThat(Layout.answer(state.query(overHttp)).items()).hasSize(2);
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
