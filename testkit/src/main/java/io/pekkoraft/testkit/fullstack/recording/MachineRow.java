package io.pekkoraft.testkit.fullstack.recording;

import io.pekkoraft.role.Role;
import io.pekkoraft.testkit.fullstack.Machine;
import io.pekkoraft.testkit.fullstack.storage.DurableLog;
import io.pekkoraft.testkit.picture.MemberRow;
import io.pekkoraft.testkit.picture.Recording;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The data for one machine's lane (timeline) in the diagram of a run: the machine's member, pending
 * requests and singleton instances.
 */
final class MachineRow {
  /** A singleton's instance. */
  record Instance(String singleton, long token) {
    @Override
    public String toString() {
      return singleton + " " + token;
    }
  }

  final int number;
  final Machine machine;

  /** The pending requests. */
  final Set<Recording.Operation> open = new LinkedHashSet<>();

  final Set<Instance> instances = new LinkedHashSet<>();
  private @Nullable ObservedMember member;

  MachineRow(int number, Machine machine) {
    this.number = number;
    this.machine = machine;
  }

  /**
   * Shows this member on the lane from now on.
   *
   * @return false if it was shown already
   */
  boolean show(ObservedMember started) {
    boolean other = started != member;
    member = started;
    return other;
  }

  /**
   * Writes the present state of the machine into the {@link MemberRow} that the diagram shows.
   *
   * @param newestToken returns the greatest fencing token that any instance of the named singleton
   *     has had
   * @param disk the last known durable log, or null
   */
  void read(MemberRow row, ToLongFunction<String> newestToken, @Nullable DurableLog disk) {
    boolean runs = machine.isRunning();
    row.process(runs, machine.isPaused());
    Role role = runs && member != null && member.boot() == machine.boot() ? member.role() : null;
    if (role == null) {
      row.noMember();
    } else {
      row.member(role.kind(), role.state());
    }
    row.disk(
        disk == null ? null : (Long) disk.lastIndex(),
        disk == null ? null : disk.hardState(),
        machine.disk().trouble());
    List<Instance> acts = new ArrayList<>(0);
    List<Instance> behind = new ArrayList<>(0);
    for (Instance one : instances) {
      (one.token() < newestToken.applyAsLong(one.singleton()) ? behind : acts).add(one);
    }
    row.set("acts", words(acts));
    row.set("behind", words(behind));
  }

  private static @Nullable String words(List<Instance> instances) {
    return instances.isEmpty()
        ? null
        : String.join(", ", instances.stream().map(Instance::toString).toList());
  }
}
