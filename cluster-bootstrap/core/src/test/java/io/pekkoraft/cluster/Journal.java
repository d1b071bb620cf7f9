package io.pekkoraft.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pekkoraft.api.StateMachine;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;

/** Records all commands in order, including duplicates. */
final class Journal implements StateMachine {
  private final List<String> commands = new ArrayList<>();

  @Override
  public byte[] apply(long index, byte[] command) {
    commands.add(new String(command, UTF_8));
    return Integer.toString(commands.size()).getBytes(UTF_8);
  }

  /** Returns all commands, one per line. If the query is a number, returns that many zero bytes. */
  @Override
  public byte[] query(byte[] query) {
    return query.length == 0
        ? String.join("\n", commands).getBytes(UTF_8)
        : new byte[Integer.parseInt(new String(query, UTF_8))];
  }

  @Override
  public void writeSnapshot(OutputStream out) throws IOException {
    DataOutputStream data = new DataOutputStream(out);
    data.writeInt(commands.size());
    for (String command : commands) {
      data.writeUTF(command);
    }
  }

  @Override
  public void restore(InputStream in) throws IOException {
    commands.clear();
    DataInputStream data = new DataInputStream(in);
    for (int left = data.readInt(); left > 0; left--) {
      commands.add(data.readUTF());
    }
  }
}
