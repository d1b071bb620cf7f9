package io.pekkoraft.cluster.formation;

import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.NodeId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;

/**
 * The nodes that a group is to be formed of, as one node's configuration lists them.
 *
 * @param entries at least one, sorted by id, no id twice
 */
@InternalApi
public record MemberList(List<Entry> entries) {

  /**
   * One listed node.
   *
   * @param address of its actor system, as {@code pekko://system@host:port}; empty if the
   *     configuration does not say
   * @param witness true if it is to keep neither commands nor a state
   */
  public record Entry(NodeId id, String address, boolean witness) {

    /** One that is to have all. */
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
   * @throws IllegalArgumentException if the list is empty or an id or address is there twice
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

  /** The node that makes the proposal: the smallest id, so that all agree on it without a word. */
  public NodeId coordinator() {
    return entries.get(0).id();
  }

  public List<NodeId> ids() {
    return entries.stream().map(Entry::id).toList();
  }

  /** The address listed for a node; empty if it is listed without, null if it is not listed. */
  public @Nullable String address(NodeId id) {
    Entry entry = entry(id);
    return entry == null ? null : entry.address();
  }

  /** Null if it is not listed. */
  public @Nullable Entry entry(NodeId id) {
    for (Entry entry : entries) {
      if (entry.id().equals(id)) {
        return entry;
      }
    }
    return null;
  }

  /** What is different in the other list, for people: empty if nothing is. */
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
