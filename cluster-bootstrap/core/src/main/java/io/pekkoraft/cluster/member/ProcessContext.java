package io.pekkoraft.cluster.member;

import io.pekkoraft.cluster.config.NodeConfiguration;
import io.pekkoraft.cluster.formation.MemberList;
import io.pekkoraft.cluster.formation.MemberList.Entry;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.Member;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.transport.AddressBook;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;

/**
 * What all members of a process share.
 *
 * @param address of the actor system
 * @param joins true if it is to join groups that exist, and to form none
 * @param admitted told the members of each group that runs here
 * @param isEnding whether the actor system has begun to shut down
 */
public record ProcessContext(
    ActorSystem<?> system,
    NodeConfiguration configuration,
    String address,
    MemberList list,
    AddressBook book,
    boolean joins,
    Consumer<Configuration> admitted,
    BooleanSupplier isEnding) {

  /**
   * Returns the context of one member, whose group may have other founders than the listed ones.
   */
  ProcessContext with(Participation participation) {
    if (participation instanceof Participation.Configured) {
      return this;
    }
    MemberList founders = list;
    if (participation instanceof Participation.Forms forms) {
      // The founders compare their lists, and not all of them have each address in their settings.
      founders =
          new MemberList(
              forms.founders().stream().map(id -> new Entry(id, "", isWitness(id))).toList());
    }
    return new ProcessContext(
        system,
        configuration,
        address,
        founders,
        book,
        participation instanceof Participation.Joins,
        admitted,
        isEnding);
  }

  /** For work on files, and calls of a state machine. */
  public Executor mayBlock() {
    return system
        .dispatchers()
        .lookup(DispatcherSelector.fromConfig("pekko-raft.state-machine-dispatcher"));
  }

  /** Whom the configuration lists, where they are known to be. */
  Configuration listedMembers() {
    List<Member> members =
        list.ids().stream()
            .map(
                id -> {
                  String known = book.address(id);
                  return new Member(id, 0, known == null ? "" : known, isWitness(id));
                })
            .toList();
    return new Configuration(members);
  }

  boolean isWitness(NodeId id) {
    Entry entry = list.entry(id);
    return entry != null && entry.witness();
  }

  /** Which listed members nobody has found yet, to end a sentence with; empty if there is none. */
  String unknownAddresses() {
    String unknown =
        list.ids().stream()
            .filter(id -> book.address(id) == null)
            .map(NodeId::value)
            .collect(Collectors.joining(", "));
    return unknown.isEmpty()
        ? ""
        : "; the address of " + unknown + " is not known yet (pekko-raft.addresses)";
  }
}
