package io.pekkoraft.api;

import io.pekkoraft.annotation.StableApi;
import java.util.HexFormat;

/**
 * Describes why a member has stopped applying commands. The member still votes and replicates, and
 * it may still be the leader.
 *
 * @param index the index of the entry at which it stopped
 * @param chainHash the chain hash of that entry, which is a hash of the log up to that entry. If
 *     several commands share the entry, the hash also names the one that failed. {@link
 *     RaftGroup#skip} needs both the index and this hash
 * @param cause what the state machine threw at that entry, or what the member is waiting for
 * @param remedy what the operator should do
 */
@StableApi
public record StoppedApplying(long index, long chainHash, String cause, String remedy) {

  /** Returns the chain hash as 16 hexadecimal digits, the form that the command line takes. */
  public String hash() {
    return HexFormat.of().toHexDigits(chainHash);
  }

  /** Returns all components in one line. */
  @Override
  public String toString() {
    return "applying has stopped at entry %d (chain hash %s): %s; %s"
        .formatted(index, hash(), cause, remedy);
  }
}
