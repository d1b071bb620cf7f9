package io.pekkoraft.layout;

/** Thrown for a format version that this version of the library cannot read. */
public final class UnsupportedVersionException extends MalformedBytesException {
  private static final long serialVersionUID = 1L;

  /**
   * @param what a description of the content
   * @param oldest oldest version that can be read
   * @param newest newest version that can be read
   */
  public UnsupportedVersionException(String what, int found, int oldest, int newest) {
    super(
        what
            + " has format version "
            + found
            + ", but this version of pekko-raft reads "
            + (oldest == newest ? "only " + newest : oldest + " to " + newest)
            + (found > newest ? ": upgrade this node" : ": the format is too old"));
  }
}
