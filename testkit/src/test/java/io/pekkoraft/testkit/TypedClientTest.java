package io.pekkoraft.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pekkoraft.api.Codec;
import io.pekkoraft.api.Codecs;
import io.pekkoraft.api.CommandContext;
import io.pekkoraft.api.TypedStateMachine;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import org.junit.jupiter.api.Test;

/** Tests a client that uses the application's own command and reply types. */
class TypedClientTest {
  private static final Codec<String> TEXT = Codec.text();
  private static final Codec<Integer> NUMBER =
      Codec.of(
          number -> TEXT.toBytes("" + number), bytes -> Integer.valueOf(TEXT.fromBytes(bytes)));
  private static final Codecs<Integer, String, String> CODECS = new Codecs<>(NUMBER, TEXT, TEXT);

  private static final class Words extends TypedStateMachine<Integer, String, String> {
    private String all = "";

    private Words() {
      super(CODECS);
    }

    @Override
    protected String onCommand(CommandContext context, Integer number) {
      all += number;
      return all;
    }

    @Override
    public void writeSnapshot(OutputStream out) throws IOException {
      out.write(TEXT.toBytes(all));
    }

    @Override
    public void restore(InputStream in) throws IOException {
      all = TEXT.fromBytes(in.readAllBytes());
    }
  }

  @Test
  void commands_and_replies_are_converted_by_the_codecs() {
    Cluster cluster = RaftTestKit.of(Words::new).start();
    String leader = cluster.awaitLeader();
    TypedClient<Integer, String> client = cluster.client(CODECS);
    assertThat(client.call(leader, 1)).isEqualTo("1");
    assertThat(client.call(leader, 2)).isEqualTo("12");

    TypedClient<String, String> other = cluster.client(new Codecs<>(TEXT, TEXT, TEXT));
    cluster.expectError(NumberFormatException.class);
    assertThatThrownBy(() -> other.call(leader, "three"))
        .isInstanceOf(InvariantViolation.class)
        .hasMessageContaining("the codec cannot read the command");
  }
}
