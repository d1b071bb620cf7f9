package io.pekkoraft.machine;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Limits a table of the {@link Agenda} without ever applying half of a command.
 *
 * <p>Only its handler knows what a command adds, and a handler that has changed the state in place
 * cannot be undone. So the command that fills the table is applied whole. Further commands of its
 * kind are refused before their handler runs, until there is room again. Commands that add nothing,
 * such as those that release something, go on. Each kind can exceed the limit by one command.
 */
final class SoftLimit {
  record Size(int count, long bytes) {}

  private final Size limit;
  private final SortedSet<String> fillers = new TreeSet<>();

  SoftLimit(Size limit) {
    this.limit = limit;
  }

  boolean refuses(String kind, Size size) {
    if (size.count < limit.count && size.bytes < limit.bytes) {
      fillers.clear();
    }
    return fillers.contains(kind);
  }

  boolean isDoubled(Size size) {
    return size.count >= 2 * limit.count || size.bytes >= 2 * limit.bytes;
  }

  void applied(String kind, Size before, Size size) {
    if ((size.count >= limit.count && size.count > before.count)
        || (size.bytes >= limit.bytes && size.bytes > before.bytes)) {
      fillers.add(kind);
    }
  }

  void write(DataOutputStream out) throws IOException {
    out.writeInt(fillers.size());
    for (String kind : fillers) {
      out.writeUTF(kind);
    }
  }

  void read(DataInputStream in) throws IOException {
    for (int count = in.readInt(); count > 0; count--) {
      fillers.add(in.readUTF());
    }
  }
}
