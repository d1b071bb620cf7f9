package io.pekkoraft.testkit.picture;

import java.util.List;

/**
 * Records network cuts in a {@link Recording}. Each cut between two members is drawn as a band that
 * spans the time of the cut.
 */
final class Cuts {
  /**
   * Tells whether the link from one member to another is cut. A member is identified by the number
   * of its lane (timeline) in the diagram.
   */
  @FunctionalInterface
  interface Links {
    boolean isCut(int from, int to);
  }

  private final Recording recording;

  Cuts(Recording recording) {
    this.recording = recording;
  }

  /** Updates the bands to match the current cuts. */
  void changed(long timeNanos, Links links) {
    List<String> lanes = recording.lanes();
    for (int one = 0; one < lanes.size(); one++) {
      for (int other = one + 1; other < lanes.size(); other++) {
        boolean there = links.isCut(one, other);
        boolean back = links.isCut(other, one);
        band(timeNanos, there && back, one, " x ", other);
        band(timeNanos, there && !back, one, " -> ", other);
        band(timeNanos, back && !there, other, " -> ", one);
      }
    }
  }

  private void band(long timeNanos, boolean cut, int from, String arrow, int to) {
    String text = recording.lanes().get(from) + arrow + recording.lanes().get(to);
    if (cut) {
      recording.begins(timeNanos, text);
    } else {
      recording.ends(timeNanos, text);
    }
  }
}
