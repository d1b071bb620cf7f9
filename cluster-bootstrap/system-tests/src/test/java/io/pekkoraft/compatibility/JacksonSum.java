package io.pekkoraft.compatibility;

import com.fasterxml.jackson.annotation.JsonProperty;
import io.pekkoraft.api.Codecs;
import io.pekkoraft.api.CommandContext;
import io.pekkoraft.api.TypedStateMachine;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * A sum whose commands Jackson serializes. Stored logs name these classes, and the file has to
 * compile against release 0.2.0 too.
 */
public final class JacksonSum
    extends TypedStateMachine<JacksonSum.Message, JacksonSum.Message, JacksonSum.Message> {
  /** The setting that binds the messages to Jackson. */
  public static final String BINDING =
      "pekko.actor.serialization-bindings { \"%s\" = jackson-json }\n"
          .formatted(Message.class.getName());

  /** A command, a query or an answer. */
  public interface Message {}

  /** As a command it is added to the sum; as an answer it is the sum. */
  public record Amount(@JsonProperty("value") long value) implements Message {}

  /** Jackson writes it, but has no creator to read it with. */
  public static final class Unreadable implements Message {
    public final long value;

    public Unreadable(String value, int radix) {
      this.value = Long.parseLong(value, radix);
    }

    public Unreadable(int one, int other) {
      value = (long) one + other;
    }
  }

  private long sum;

  public JacksonSum(ActorSystem<?> system) {
    super(codecs(system));
  }

  public static Codecs<Message, Message, Message> codecs(ActorSystem<?> system) {
    return Codecs.serialization(system, Message.class, Message.class, Message.class);
  }

  @Override
  protected Message onCommand(CommandContext context, Message command) {
    sum += ((Amount) command).value();
    return new Amount(sum);
  }

  @Override
  protected Message onQuery(Message query) {
    return new Amount(sum);
  }

  @Override
  public void writeSnapshot(OutputStream out) throws IOException {
    new DataOutputStream(out).writeLong(sum);
  }

  @Override
  public void restore(InputStream in) throws IOException {
    sum = new DataInputStream(in).readLong();
  }
}
