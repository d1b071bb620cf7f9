package io.pekkoraft.testkit.example;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pekkoraft.api.StateMachine;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;

/** Counts visits. Version 2 counts consecutive visits by the same visitor as one visit. */
class Visitors implements StateMachine {
  private int version = 1;
  private String last = "";
  private long count;

  @Override
  public int newestVersion() {
    return 2;
  }

  @Override
  public void useVersion(int inForce) {
    version = inForce;
  }

  @Override
  public byte[] apply(long index, byte[] command) {
    String visitor = new String(command, UTF_8);
    if (version == 1 || !visitor.equals(last)) {
      count++;
    }
    if (version > 1) { // version 1 must not set this field, because its snapshots omit it
      last = visitor;
    }
    return Long.toString(count).getBytes(UTF_8);
  }

  @Override
  public void writeSnapshot(OutputStream out) throws IOException {
    DataOutputStream data = new DataOutputStream(out);
    data.writeLong(count);
    if (version > 1) { // under version 1, the old code must be able to read the snapshot
      data.writeUTF(last);
    }
  }

  @Override
  public void restore(InputStream in) throws IOException {
    DataInputStream data = new DataInputStream(in);
    count = data.readLong();
    last = version > 1 ? data.readUTF() : "";
  }
}
