package io.pekkoraft.testkit.fullstack;

import io.pekkoraft.api.CommandContext;
import io.pekkoraft.api.StateMachine;
import io.pekkoraft.structures.Command;
import io.pekkoraft.structures.Layout;
import io.pekkoraft.structures.Structures;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;

/**
 * A state machine that embeds {@link Structures}, and counts all other commands. It reports each
 * command, timer and session end to {@link SharedFacts}.
 */
final class SharedMachine implements StateMachine {
  private final SharedFacts facts;
  private final Structures structures = new Structures();
  private long count;

  SharedMachine(SharedFacts facts) {
    this.facts = facts;
  }

  Structures structures() {
    return structures;
  }

  static byte[] command(long id) {
    return ByteBuffer.allocate(Long.BYTES).putLong(id).array();
  }

  @Override
  public boolean usesTime() {
    return true;
  }

  @Override
  public byte[] apply(long index, byte[] command) {
    throw new UnsupportedOperationException();
  }

  @Override
  public byte[] apply(CommandContext context, byte[] command) {
    byte[] answer;
    Command.Acquire asked = null;
    if (Structures.owns(command)) {
      answer = structures.apply(context, command);
      asked = Layout.command(command) instanceof Command.Acquire acquire ? acquire : null;
    } else {
      answer = command(++count);
      facts.command(ByteBuffer.wrap(command).getLong(), context.index());
    }
    facts.answered(context.index(), answer);
    facts.applied(this, context.index(), context.session(), structures, asked);
    return answer;
  }

  @Override
  public void timer(CommandContext context, String name) {
    structures.timer(context, name);
    facts.applied(this, context.index(), 0, structures, null);
  }

  @Override
  public void sessionEnded(CommandContext context, long session) {
    structures.sessionEnded(context, session);
    facts.applied(this, context.index(), 0, structures, null);
  }

  @Override
  public byte[] query(byte[] query) {
    return structures.query(query);
  }

  @Override
  public void writeSnapshot(OutputStream out) throws IOException {
    new DataOutputStream(out).writeLong(count);
    structures.writeSnapshot(out);
  }

  @Override
  public void restore(InputStream in) throws IOException {
    count = new DataInputStream(in).readLong();
    structures.restore(in);
  }
}
