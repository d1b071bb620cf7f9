package io.pekkoraft.testkit.fullstack.storage;

/** The directories in which a simulated member keeps its files. */
public final class DataPaths {
  public static final String JOURNAL = "/data/journal";
  public static final String DESCRIPTORS = "/data/snapshot-descriptors";
  public static final String SNAPSHOTS = "/data/snapshots";

  private DataPaths() {}
}
