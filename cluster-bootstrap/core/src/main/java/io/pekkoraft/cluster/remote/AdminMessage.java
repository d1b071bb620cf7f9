package io.pekkoraft.cluster.remote;

import io.pekkoraft.message.Bytes;
import io.pekkoraft.message.Carried;

/**
 * The envelope of a {@link RemoteQuestion} or a {@link RemoteAnswer}. Its layout never changes, so
 * that processes can always detect and report a version mismatch.
 *
 * @param process the sender's Artery address
 * @param number the request id; 0 for an answer that is sent without a request
 * @param version the format version of the content
 * @param content the bytes from {@link AdminCodec}
 */
record AdminMessage(String process, long number, int version, boolean isAnswer, Bytes content)
    implements Carried {
  /** Content up to this size fits into Artery's smallest frame. */
  private static final int SMALL_BYTES = 16 << 10;

  /**
   * Large messages, such as the parts of a backup, count as bulk traffic so that they do not delay
   * heartbeats.
   */
  @Override
  public boolean isBulk() {
    return content.array().length > SMALL_BYTES;
  }

  @Override
  public long carriedBytes() {
    return isBulk() ? content.array().length : 0;
  }
}
