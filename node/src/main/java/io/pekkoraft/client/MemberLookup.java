package io.pekkoraft.client;

import io.pekkoraft.log.Configuration;
import io.pekkoraft.message.ClientEnvelope;
import io.pekkoraft.message.ClientMessage.Look;
import io.pekkoraft.message.ClientMessage.View;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;

/**
 * Keeps track of where a group's members are, for a process whose configured list may be out of
 * date. It asks the processes that it already knows, and their answers name the leader, the members
 * and the epoch. Used by one actor; {@link #addresses}, {@link #configuration} and {@link
 * #mayBeCurrent} may be called by any thread.
 */
public final class MemberLookup {
  private final String group;
  private final Supplier<? extends Collection<String>> configured;
  private final Clients clients;
  private final KnownEpochs epochs = KnownEpochs.ofAnyFormation();

  /** The epoch in the latest answer of each process. */
  private final Map<String, Long> epochAt = new HashMap<>();

  private long number;
  private volatile @Nullable Configuration configuration;
  private volatile Set<String> learned = Set.of();

  /**
   * @param configured supplies the configured Artery addresses, which are always kept. Any thread
   *     may call it
   */
  public MemberLookup(
      ActorSystem<?> system, String group, Supplier<? extends Collection<String>> configured) {
    this.group = group;
    this.configured = configured;
    this.clients = Clients.of(system);
  }

  /** Registers the actor that receives the answers. It must pass them to {@link #onAnswer}. */
  public void open(ActorRef<? super ClientEnvelope> actor) {
    number = clients.add(actor);
  }

  public void close() {
    clients.remove(number);
  }

  /** Returns the configured and the learned addresses, sorted. */
  public Set<String> addresses() {
    Set<String> all = new TreeSet<>(learned);
    all.addAll(configured.get());
    return Collections.unmodifiableSet(all);
  }

  /**
   * Returns the leader's configuration, or that of another member until a leader has answered. Null
   * if none is known: members before release 0.7.0 send none.
   */
  @Nullable Configuration configuration() {
    return configuration;
  }

  /**
   * Asks a process who the members are.
   *
   * @throws IllegalArgumentException if {@code process} is not an address
   */
  public void ask(String process) {
    clients
        .at(process)
        .tell(new ClientEnvelope(clients.own(), number, true, new Look(group, List.of())));
  }

  /**
   * Updates the addresses. An answer from any known process can add addresses. Only the leader's
   * answer can remove addresses, since the list of any other member may be out of date.
   *
   * @param leader address of the process that is known to lead; empty if there is none
   */
  public void onAnswer(ClientEnvelope answer, String leader) {
    if (!(answer.message() instanceof View view) || !addresses().contains(answer.process())) {
      return;
    }
    epochAt.put(answer.process(), view.epoch());
    if (view.members().isEmpty()) {
      return; // The process is starting, or has no member.
    }
    epochs.heard(view.epoch(), false, false);
    Set<String> next = new TreeSet<>(answer.process().equals(leader) ? Set.of(leader) : learned);
    next.addAll(view.members());
    learned = next;
    epochAt.keySet().retainAll(addresses());
    if (answer.process().equals(leader) || configuration == null) {
      configuration = view.configuration();
    }
  }

  /** Returns whether the latest answer of the process came from an epoch that has been replaced. */
  public boolean isReplacedAt(String process) {
    long epoch = epochAt.getOrDefault(process, 0L);
    return epoch != 0 && !mayBeCurrent(current -> current == epoch);
  }

  /**
   * Returns whether a message may come from a current epoch. A new epoch is accepted only after one
   * of its members has answered a lookup.
   *
   * @param isOf tests whether the message belongs to a given epoch
   */
  public boolean mayBeCurrent(LongPredicate isOf) {
    return epochs.present() == 0 || epochs.hasUnreplaced(isOf);
  }
}
