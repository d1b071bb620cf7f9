package io.pekkoraft.cluster.remote;

import io.pekkoraft.message.Bytes;
import io.pekkoraft.message.Carried;

/**
 * A {@link RemoteQuestion} or an {@link RemoteAnswer} on its way. Its own layout never changes, so
 * that a process of another version is understood so far that it can be told so.
 *
 * @param process Artery address of who says it
 * @param number of the question; 0 if nobody asked
 * @param version of the content
 * @param content as {@link AdminCodec} writes it
 */
record AdminMessage(String process, long number, int version, boolean isAnswer, Bytes content)
    implements Carried {
  /** Fits into the smallest frame of Artery. */
  private static final int SMALL_BYTES = 16 << 10;

  /** Heartbeats must not wait behind a part of a backup. */
  @Override
  public boolean isBulk() {
    return content.array().length > SMALL_BYTES;
  }

  @Override
  public long carriedBytes() {
    return isBulk() ? content.array().length : 0;
  }
}
