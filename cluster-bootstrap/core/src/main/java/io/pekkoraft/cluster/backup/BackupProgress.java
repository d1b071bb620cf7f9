package io.pekkoraft.cluster.backup;

/** The progress of a {@link BackupDriver}. Thread-safe. */
public final class BackupProgress {
  private String task = "asking the members";
  private String share = "";
  private long fetched;

  synchronized void begins(String next) {
    task = next;
    share = "";
  }

  synchronized void fetched(int bytes, long position, long length) {
    fetched += bytes;
    share = ", %d of %d MiB".formatted(position >> 20, length >> 20);
  }

  /** Returns the number of bytes that were fetched over the network. */
  public synchronized long fetchedBytes() {
    return fetched;
  }

  @Override
  public synchronized String toString() {
    return "%s%s; %d MiB fetched in all".formatted(task, share, fetched >> 20);
  }
}
