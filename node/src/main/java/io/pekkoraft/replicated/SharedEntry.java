package io.pekkoraft.replicated;

import io.pekkoraft.machine.SharedContext;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** Applies the commands that share a log entry, and joins their replies. */
final class SharedEntry {
  /**
   * Bounds the memory of the replies, and keeps them below the limit for a remote client's result.
   * A sender expects at most {@link CommandSender#MAX_BYTES}.
   */
  static final int MAX_REPLY_BYTES = 31 << 20;

  private SharedEntry() {}

  /**
   * @param apply applies one command, and returns its reply
   * @param skip returns the reply to a command that is skipped
   */
  static byte[] apply(
      SharedContext entry,
      List<byte[]> commands,
      UnaryOperator<byte[]> apply,
      Supplier<byte[]> skip) {
    List<byte[]> replies = new ArrayList<>(commands.size());
    int room = MAX_REPLY_BYTES;
    for (byte[] command : commands) {
      byte[] reply = entry.begin(replies.size() + 1) ? apply.apply(command) : skip.get();
      byte[] kept = reply.length <= room ? reply : ReplyLayout.notKept(reply);
      room -= kept.length;
      replies.add(kept);
    }
    return SharedLayout.replies(replies);
  }
}
