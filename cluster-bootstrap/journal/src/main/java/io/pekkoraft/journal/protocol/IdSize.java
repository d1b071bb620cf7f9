package io.pekkoraft.journal.protocol;

/**
 * The number and total size of the items, such as events, that a persistence id has stored. It
 * covers only the items that were counted for one page of a query's answer. The last counted item
 * has the sequence number {@code lastNumber}.
 */
public record IdSize(String persistenceId, long lastNumber, long items, long bytes) {
  public IdSize plus(IdSize later) {
    return new IdSize(persistenceId, later.lastNumber, items + later.items, bytes + later.bytes);
  }

  public void write(FieldOutput out) {
    out.putText(persistenceId).putLong(lastNumber).putLong(items).putLong(bytes);
  }

  public static IdSize read(FieldInput in) {
    return new IdSize(in.getText(), in.getLong(), in.getLong(), in.getLong());
  }
}
