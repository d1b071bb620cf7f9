package io.pekkoraft.testkit.compatibility;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Writes bytes as their difference from the previous value, so that a state is not repeated after
 * each example. The text has pieces with commas between them. A piece is Base64, or {@code
 * START:LENGTH} for a range of the previous value.
 */
final class ByteDelta {
  /** A shorter range would take more room than its bytes. */
  private static final int SHORTEST = 12;

  /** Limits the search in repetitive data. */
  private static final int CANDIDATES = 16;

  private byte[] previous = {};

  String write(RecordedValue next) {
    byte[] value = next.bytes();
    Map<Long, List<Integer>> starts = startsOfWords();
    List<String> pieces = new ArrayList<>();
    int written = 0;
    int shift = 0;
    int at = 0;
    while (at + SHORTEST <= value.length) {
      // Most likely the values continue side by side, or end alike.
      List<Integer> candidates =
          new ArrayList<>(List.of(at + shift, at + previous.length - value.length));
      candidates.addAll(starts.getOrDefault(word(value, at), List.of()));
      int start = 0;
      int length = 0;
      for (int candidate : candidates) {
        int common = commonLength(candidate, value, at);
        if (common > length) {
          start = candidate;
          length = common;
        }
      }
      if (length < SHORTEST) {
        at++;
      } else {
        addLiteral(pieces, value, written, at);
        pieces.add(start + ":" + length);
        shift = start - at;
        at += length;
        written = at;
      }
    }
    addLiteral(pieces, value, written, value.length);
    previous = value;
    return String.join(",", pieces);
  }

  private Map<Long, List<Integer>> startsOfWords() {
    Map<Long, List<Integer>> starts = new HashMap<>();
    for (int at = 0; at + SHORTEST <= previous.length; at++) {
      List<Integer> ofWord = starts.computeIfAbsent(word(previous, at), _ -> new ArrayList<>());
      if (ofWord.size() < CANDIDATES) {
        ofWord.add(at);
      }
    }
    return starts;
  }

  private static long word(byte[] bytes, int at) {
    return ByteBuffer.wrap(bytes).getLong(at);
  }

  private int commonLength(int start, byte[] value, int at) {
    if (start < 0 || start >= previous.length) {
      return 0;
    }
    int length = Arrays.mismatch(previous, start, previous.length, value, at, value.length);
    return length < 0 ? value.length - at : length;
  }

  private static void addLiteral(List<String> pieces, byte[] value, int from, int to) {
    if (from < to) {
      pieces.add(Base64.getEncoder().encodeToString(Arrays.copyOfRange(value, from, to)));
    }
  }

  /**
   * @throws IllegalArgumentException if a piece is neither Base64 nor a range
   * @throws IndexOutOfBoundsException if the previous value does not have a range
   */
  RecordedValue read(String text) {
    ByteArrayOutputStream value = new ByteArrayOutputStream();
    for (String piece : text.split(",", -1)) {
      int colon = piece.indexOf(':');
      if (colon < 0) {
        value.writeBytes(Base64.getDecoder().decode(piece));
      } else {
        value.write(
            previous,
            Integer.parseInt(piece.substring(0, colon)),
            Integer.parseInt(piece.substring(colon + 1)));
      }
    }
    previous = value.toByteArray();
    return RecordedValue.of(previous);
  }
}
