package io.pekkoraft.server;

/** Recognises a word that is probably a known word with a typing error. */
final class Misspelling {
  private static final int MAX_EDITS = 2;

  private Misspelling() {}

  /** Returns whether the Levenshtein distance between the words is at most two. */
  static boolean isLikely(String given, String meant) {
    int[] distances = new int[meant.length() + 1];
    for (int j = 0; j < distances.length; j++) {
      distances[j] = j;
    }
    for (int i = 1; i <= given.length(); i++) {
      int diagonal = distances[0];
      distances[0] = i;
      for (int j = 1; j < distances.length; j++) {
        int changed = diagonal + (given.charAt(i - 1) == meant.charAt(j - 1) ? 0 : 1);
        diagonal = distances[j];
        distances[j] = Math.min(changed, 1 + Math.min(distances[j], distances[j - 1]));
      }
    }
    return distances[meant.length()] <= MAX_EDITS;
  }
}
