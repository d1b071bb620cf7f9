package io.pekkoraft.cluster.example;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pekkoraft.api.Codec;
import io.pekkoraft.api.Codecs;
import io.pekkoraft.api.CommandContext;
import io.pekkoraft.api.TypedStateMachine;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Map;
import java.util.TreeMap;
import org.apache.pekko.actor.typed.ActorSystem;

/**
 * Bank accounts. A transfer returns the sender's new balance, and a query returns the balance of
 * the named account.
 */
final class TypedBank extends TypedStateMachine<TypedBank.Transfer, String, Long> {
  record Transfer(String from, String to, long cents) {
    byte[] toBytes() {
      return (from + ' ' + to + ' ' + cents).getBytes(UTF_8);
    }

    static Transfer ofBytes(byte[] bytes) {
      String[] words = new String(bytes, UTF_8).split(" ", -1);
      return new Transfer(words[0], words[1], Long.parseLong(words[2]));
    }
  }

  private final Map<String, Long> balances = new TreeMap<>();

  TypedBank(ActorSystem<?> system) {
    super(codecs(system));
  }

  /** The members and all clients use these codecs. */
  static Codecs<Transfer, String, Long> codecs(ActorSystem<?> system) {
    return new Codecs<>(
        Codec.of(Transfer::toBytes, Transfer::ofBytes),
        Codec.serialization(system, String.class), // Pekko Serialization
        Codec.serialization(system, Long.class));
  }

  @Override
  protected Long onCommand(CommandContext context, Transfer transfer) {
    balances.merge(transfer.to(), transfer.cents(), Long::sum);
    return balances.merge(transfer.from(), -transfer.cents(), Long::sum);
  }

  @Override
  protected Long onQuery(String account) {
    return balances.getOrDefault(account, 0L);
  }

  @Override
  public void writeSnapshot(OutputStream out) throws IOException {
    DataOutputStream data = new DataOutputStream(out);
    data.writeInt(balances.size());
    for (Map.Entry<String, Long> account : balances.entrySet()) {
      data.writeUTF(account.getKey());
      data.writeLong(account.getValue());
    }
  }

  @Override
  public void restore(InputStream in) throws IOException {
    balances.clear();
    DataInputStream data = new DataInputStream(in);
    for (int left = data.readInt(); left > 0; left--) {
      balances.put(data.readUTF(), data.readLong());
    }
  }
}
