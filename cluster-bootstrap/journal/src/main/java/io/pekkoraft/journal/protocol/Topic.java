package io.pekkoraft.journal.protocol;

/**
 * Selects the writes that a live query waits for, by a name and an inclusive range of slices. The
 * name is the hash of a persistence id, a tag or an entity type, so a hash collision can wake a
 * query needlessly.
 */
public record Topic(long name, int minSlice, int maxSlice) {
  private static final int ID = 1;
  private static final int NEW_ID = 2;
  private static final int EVENT_TYPE = 3;
  private static final int EVENT_TAG = 4;
  private static final int STATE_TYPE = 5;
  private static final int STATE_TAG = 6;

  /** The topic name under which the first event of any persistence id is reported. */
  public static final long NEW_IDS = name(NEW_ID, "");

  public static Topic eventsOf(String persistenceId) {
    return new Topic(nameOfId(persistenceId), 0, Stamps.SLICES - 1);
  }

  public static Topic newIds() {
    return new Topic(NEW_IDS, 0, Stamps.SLICES - 1);
  }

  public static Topic events(StampSelection of) {
    return new Topic(nameOfEvents(of.byTag(), of.name()), of.minSlice(), of.maxSlice());
  }

  public static Topic states(StampSelection of) {
    return new Topic(nameOfStates(of.byTag(), of.name()), of.minSlice(), of.maxSlice());
  }

  public static long nameOfId(String persistenceId) {
    return name(ID, persistenceId);
  }

  public static long nameOfEvents(boolean byTag, String tagOrType) {
    return name(byTag ? EVENT_TAG : EVENT_TYPE, tagOrType);
  }

  public static long nameOfStates(boolean byTag, String tagOrType) {
    return name(byTag ? STATE_TAG : STATE_TYPE, tagOrType);
  }

  private static long name(int kind, String text) {
    return ((long) kind << Integer.SIZE) | Integer.toUnsignedLong(text.hashCode());
  }

  public boolean includes(RecentWrites.Write write) {
    return write.name() == name && minSlice <= write.slice() && write.slice() <= maxSlice;
  }
}
