package io.pekkoraft.journal.protocol;

/** Selects events or state changes by a tag or an entity type, and by an inclusive slice range. */
public record StampSelection(boolean byTag, String name, int minSlice, int maxSlice) {

  public StampSelection {
    JournalLimits.checkName(byTag ? "a tag" : "an entity type", name);
    JournalLimits.require(
        0 <= minSlice && minSlice <= maxSlice && maxSlice < Stamps.SLICES,
        "a range of slices must lie between 0 and 1023, with the lower one first");
  }

  public static StampSelection tag(String tag) {
    return new StampSelection(true, tag, 0, Stamps.SLICES - 1);
  }

  public static StampSelection slices(String entityType, int minSlice, int maxSlice) {
    return new StampSelection(false, entityType, minSlice, maxSlice);
  }

  public boolean includes(long stamp) {
    int slice = Stamps.slice(stamp);
    return minSlice <= slice && slice <= maxSlice;
  }

  void write(FieldOutput out) {
    out.putFlag(byTag).putText(name).putVarint(minSlice).putVarint(maxSlice);
  }

  static StampSelection read(FieldInput in) {
    return new StampSelection(in.getFlag(), in.getText(), in.getVarint(), in.getVarint());
  }
}
