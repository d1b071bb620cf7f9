package io.pekkoraft.testkit.picture;

/** A condition that lasts for an interval, such as a network cut. */
final class Band {
  final String what;
  final long startNanos;
  long endNanos = Recording.NOT_YET;

  Band(String what, long startNanos) {
    this.what = what;
    this.startNanos = startNanos;
  }
}
