package io.pekkoraft.message;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.ToIntFunction;
import org.apache.pekko.annotation.InternalApi;

/** Splits a list of requests, or of their outcomes, into messages of limited size. */
@InternalApi
public final class Bundles {
  /** The maximum number of items in one message. */
  public static final int MOST = 1024;

  private Bundles() {}

  /**
   * Passes the items to the consumer in order, in as few batches as possible.
   *
   * @param maxBytes the size limit of a batch. A larger item is sent alone
   */
  public static <T> void send(
      List<T> all, ToIntFunction<T> bytes, int maxBytes, Consumer<List<T>> message) {
    List<T> next = new ArrayList<>();
    long nextBytes = 0;
    for (T one : all) {
      int size = bytes.applyAsInt(one);
      if (next.size() == MOST || (!next.isEmpty() && nextBytes + size > maxBytes)) {
        message.accept(next);
        next = new ArrayList<>();
        nextBytes = 0;
      }
      next.add(one);
      nextBytes += size;
    }
    if (!next.isEmpty()) {
      message.accept(next);
    }
  }
}
