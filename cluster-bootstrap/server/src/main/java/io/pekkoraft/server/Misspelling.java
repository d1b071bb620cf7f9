package io.pekkoraft.server;

/** Recognises a likely typing error of a known word. */
final class Misspelling {
  private static final int SLIPS = 2;

  private Misspelling() {}

  /** True if at most two letters have to be put in, left out or changed. */
  static boolean isLikely(String given, String meant) {
    int[] slips = new int[meant.length() + 1];
    for (int j = 0; j < slips.length; j++) {
      slips[j] = j;
    }
    for (int i = 1; i <= given.length(); i++) {
      int diagonal = slips[0];
      slips[0] = i;
      for (int j = 1; j < slips.length; j++) {
        int changed = diagonal + (given.charAt(i - 1) == meant.charAt(j - 1) ? 0 : 1);
        diagonal = slips[j];
        slips[j] = Math.min(changed, 1 + Math.min(slips[j], slips[j - 1]));
      }
    }
    return slips[meant.length()] <= SLIPS;
  }
}
