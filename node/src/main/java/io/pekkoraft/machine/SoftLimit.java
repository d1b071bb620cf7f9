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
 * class are refused before their handler runs, until there is room again. Commands that add
 * nothing, such as those that release something, go on. Each class can exceed the limit by one
 * command.
 */
final class SoftLimit {
  private final int limit;
  private final SortedSet<String> fillers = new TreeSet<>();

  SoftLimit(int limit) {
    this.limit = limit;
  }

  boolean refuses(String commandClass, int size) {
    if (size < limit) {
      fillers.clear();
    }
    return fillers.contains(commandClass);
  }

  void applied(String commandClass, int sizeBefore, int size) {
    if (size >= limit && size > sizeBefore) {
      fillers.add(commandClass);
    }
  }

  void write(DataOutputStream out) throws IOException {
    out.writeInt(fillers.size());
    for (String commandClass : fillers) {
      out.writeUTF(commandClass);
    }
  }

  void read(DataInputStream in) throws IOException {
    for (int count = in.readInt(); count > 0; count--) {
      fillers.add(in.readUTF());
    }
  }
}
