package io.pekkoraft.message;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.ToIntFunction;
import org.apache.pekko.annotation.InternalApi;

/** Splits a list of requests, or of their outcomes, into messages of limited size. */
@InternalApi
public final class Bundles {
  /** So many go in one message. */
  public static final int MOST = 1024;

  private Bundles() {}

  /**
   * Gives away all, in their order and in as few messages as there may be.
   *
   * @param maxBytes in one message, unless a single one has more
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
