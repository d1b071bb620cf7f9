package io.pekkoraft.replicated.example;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pekkoraft.replicated.example.Bank.Deposit;
import java.io.NotSerializableException;
import java.nio.ByteBuffer;
import org.apache.pekko.serialization.SerializerWithStringManifest;

/** Writes the bank's most frequent command in few bytes. */
public final class DepositSerializer extends SerializerWithStringManifest {
  @Override
  public int identifier() {
    return 7001; // unique in your application, and never changed
  }

  @Override
  public String manifest(Object deposit) {
    return "D"; // a changed byte layout needs a new manifest
  }

  @Override
  public byte[] toBinary(Object value) {
    Deposit deposit = (Deposit) value;
    byte[] account = deposit.account().getBytes(UTF_8);
    return ByteBuffer.allocate(8 + account.length).putLong(deposit.amount()).put(account).array();
  }

  @Override
  public Object fromBinary(byte[] bytes, String manifest) throws NotSerializableException {
    if (!manifest.equals("D")) {
      throw new NotSerializableException("unknown manifest " + manifest);
    }
    String account = new String(bytes, 8, bytes.length - 8, UTF_8);
    return new Deposit(account, ByteBuffer.wrap(bytes).getLong());
  }
}
