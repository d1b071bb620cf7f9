package io.pekkoraft.downing;

import java.util.stream.Stream;

/** The committed decision that a node never gets a lease again. */
public record Expulsion(ClusterNode node, Cause cause) {

  /**
   * The reason for an expulsion. The names of the constants are stored and sent, so they must not
   * change.
   */
  public enum Cause {
    SILENT("it stopped renewing its lease"),
    CUT("it and other nodes could not reach each other"),
    DOWNED("Pekko Cluster marked it as down or removed it"),
    LEFT("it left the Cluster"),
    FOREIGN("it is not a member of the Cluster that the log serves"),
    EPOCH("it belongs to another epoch of the coordination group"),
    UNHEARD("it joined the Cluster but asked for no lease. Check its pekko-raft.node.members"),
    UNKNOWN("a later version recorded a cause that this version does not know");

    private final String text;

    Cause(String text) {
      this.text = text;
    }

    public static Cause named(String name) {
      return Stream.of(values()).filter(one -> one.name().equals(name)).findAny().orElse(UNKNOWN);
    }
  }

  @Override
  public String toString() {
    return node + " was expelled because " + cause.text;
  }
}
