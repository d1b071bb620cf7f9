package io.pekkoraft.cluster.formation;

import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.NodeId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;

/**
 * The founders of a group, as listed in one node's configuration.
 *
 * @param entries at least one entry, sorted by id and without duplicates
 */
@InternalApi
public record MemberList(List<Entry> entries) {

  /**
   * One listed node.
   *
   * @param address the node's address, as {@code pekko://system@host:port}; empty if it is not
   *     configured
   * @param witness true if the node stores neither commands nor state
   */
  public record Entry(NodeId id, String address, boolean witness) {

    /** Creates an entry for a node that is not a witness. */
    public Entry(NodeId id, String address) {
      this(id, address, false);
    }

    @Override
    public String toString() {
      return id
          + (witness ? " (witness)" : "")
          + (address.isEmpty() ? "" : " at " + address.substring(address.indexOf('@') + 1));
    }
  }

  /**
   * @throws IllegalArgumentException if the list is empty, or has a duplicate id or address
   */
  public MemberList {
    if (entries.isEmpty()) {
      throw new IllegalArgumentException("the list of members is empty");
    }
    entries = entries.stream().sorted(Comparator.comparing(Entry::id)).toList();
    Set<NodeId> ids = new HashSet<>();
    Set<String> addresses = new HashSet<>();
    for (Entry entry : entries) {
      if (!ids.add(entry.id())) {
        throw new IllegalArgumentException("'" + entry.id() + "' is listed twice");
      }
      if (!entry.address().isEmpty() && !addresses.add(entry.address())) {
        throw new IllegalArgumentException(entry + ": another member has the same address");
      }
    }
  }

  /** Lists the members of a configuration. */
  static MemberList of(Configuration founders) {
    return new MemberList(
        founders.members().stream()
            .map(founder -> new Entry(founder.id(), founder.address(), founder.witness()))
            .toList());
  }

  /**
   * Returns the founder that proposes the group to the others. It is the one with the smallest id,
   * so no election is needed.
   */
  public NodeId coordinator() {
    return entries.get(0).id();
  }

  public List<NodeId> ids() {
    return entries.stream().map(Entry::id).toList();
  }

  /** Returns a node's address: empty if none is configured, and null if the node is not listed. */
  public @Nullable String address(NodeId id) {
    Entry entry = entry(id);
    return entry == null ? null : entry.address();
  }

  /** Returns a node's entry, or null if the node is not listed. */
  public @Nullable Entry entry(NodeId id) {
    for (Entry entry : entries) {
      if (entry.id().equals(id)) {
        return entry;
      }
    }
    return null;
  }

  /**
   * Whether both lists name the same founders. An address counts only if both lists have it. A
   * {@link Permission} has addresses that the settings may lack, and a founder that has restarted
   * since its permission goes on with its settings.
   */
  boolean agreesWith(MemberList other) {
    return ids().equals(other.ids())
        && IntStream.range(0, entries.size())
            .allMatch(i -> agree(entries.get(i), other.entries.get(i)));
  }

  private static boolean agree(Entry one, Entry other) {
    return one.witness() == other.witness()
        && (one.address().isEmpty()
            || other.address().isEmpty()
            || one.address().equals(other.address()));
  }

  /** Describes the differences between the two lists. Returns an empty string if they are equal. */
  public String differenceTo(MemberList other) {
    List<String> differences = new ArrayList<>();
    for (Entry entry : entries) {
      Entry there = other.entry(entry.id());
      if (there == null) {
        differences.add(entry + " is only in this node's list");
      } else if (!there.equals(entry)) {
        differences.add(entry + " in this node's list is " + there + " in the other node's");
      }
    }
    for (Entry entry : other.entries) {
      if (address(entry.id()) == null) {
        differences.add(entry + " is only in the other node's list");
      }
    }
    return String.join("; ", differences);
  }

  @Override
  public String toString() {
    return entries.stream().map(Entry::toString).collect(Collectors.joining(", ", "[", "]"));
  }
}
