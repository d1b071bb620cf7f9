package io.pekkoraft.cluster.member;

import io.pekkoraft.cluster.config.NodeConfiguration;
import io.pekkoraft.cluster.directory.InitMark;
import io.pekkoraft.cluster.formation.MemberList;
import io.pekkoraft.cluster.formation.MemberList.Entry;
import io.pekkoraft.host.WriteGate;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.Member;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.transport.AddressBook;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;

/**
 * The environment that all members of a process share.
 *
 * @param address the Artery address of this process
 * @param joins true if the process joins existing groups, and forms none automatically
 * @param init says which groups wait for {@code raft init} although {@code joins} is false
 * @param admitted receives the configuration of each group that runs here
 * @param isEnding whether the actor system has begun to shut down
 * @param writeGate is passed before a member applies a command of the application
 * @param mayTell whether the process at an address may learn the epochs of this process's groups
 * @param needLog for each group whose member here could not read the log, whether the group may
 *     still need that log; see {@link UnreadableLog}
 * @param surveyed the addresses that the answers to any group's {@link LeaderSurvey} have named.
 *     The settings may list no node that still has a member of a particular group
 */
public record ProcessContext(
    ActorSystem<?> system,
    NodeConfiguration configuration,
    String address,
    MemberList list,
    AddressBook book,
    boolean joins,
    InitMark init,
    Consumer<Configuration> admitted,
    BooleanSupplier isEnding,
    WriteGate writeGate,
    Predicate<String> mayTell,
    Map<String, BooleanSupplier> needLog,
    Set<String> surveyed) {

  /**
   * Returns the context for one member. The founders of its group may differ from the process's
   * {@code list}.
   */
  ProcessContext with(Participation participation) {
    if (participation instanceof Participation.Configured) {
      return this;
    }
    MemberList founders = list;
    if (participation instanceof Participation.Forms forms) {
      // All founders must have the same member list, but a founder might not know every address. So
      // the addresses are omitted.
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
        init,
        admitted,
        isEnding,
        writeGate,
        mayTell,
        needLog,
        surveyed);
  }

  /** Returns the executor for file operations and calls to a state machine. */
  public Executor mayBlock() {
    return system
        .dispatchers()
        .lookup(DispatcherSelector.fromConfig("pekko-raft.state-machine-dispatcher"));
  }

  /** Returns the configured members with their known addresses. */
  Configuration listedMembers() {
    List<Member> members =
        list.ids().stream()
            .map(id -> {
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

  /** Returns a message suffix that names the listed members without a known address, if any. */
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
