package io.pekkoraft.product;

import io.pekkoraft.api.Codec;
import io.pekkoraft.api.Codecs;
import io.pekkoraft.api.CommandContext;
import io.pekkoraft.api.TypedStateMachine;
import java.io.InputStream;
import java.io.OutputStream;

/** A typed state machine without a state, whose codec can read no command. */
final class OlderCodec extends TypedStateMachine<LedgerCommand, String, String> {
  /** The members' codecs. */
  static final Codecs<LedgerCommand, String, String> CODECS =
      codecs(
          Codec.of(
              LedgerCommand::toBytes,
              bytes -> {
                throw new IllegalArgumentException("an unknown kind of command");
              }));

  /** The codecs of a client that was upgraded before the members. */
  static final Codecs<LedgerCommand, String, String> NEWER =
      codecs(Codec.of(LedgerCommand::toBytes, LedgerCommand::of));

  OlderCodec() {
    super(CODECS);
  }

  private static Codecs<LedgerCommand, String, String> codecs(Codec<LedgerCommand> commands) {
    return new Codecs<>(commands, Codec.text(), Codec.text());
  }

  @Override
  protected String onCommand(CommandContext context, LedgerCommand command) {
    throw new AssertionError("no command can be read");
  }

  @Override
  public void writeSnapshot(OutputStream out) {}

  @Override
  public void restore(InputStream in) {}
}
