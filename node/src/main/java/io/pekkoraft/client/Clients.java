package io.pekkoraft.client;

import io.pekkoraft.message.ClientEnvelope;
import io.pekkoraft.time.TimeAndChance;
import io.pekkoraft.transport.MemberActors;
import io.pekkoraft.transport.Transport;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Predicate;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.jspecify.annotations.Nullable;

/**
 * Routes the {@link ClientEnvelope}s that reach this process. Requests go to the {@link
 * ClientEndpoint}, and answers go to the remote clients that run in this process. This class also
 * holds the {@link PollTimer} that those clients share. Each actor system has one instance.
 * Thread-safe.
 */
public final class Clients implements Extension {
  /** The actor's name below {@code /system}. No member actor can have this name. */
  static final String NAME = "pekko-raft.clients";

  private static final Id ID = new Id();

  private static final class Id extends ExtensionId<Clients> {
    @Override
    public Clients createExtension(ActorSystem<?> system) {
      return new Clients(system);
    }
  }

  private final ActorSystem<?> system;
  private final String own;
  private final PollTimer pollTimer;
  private final Map<Long, ActorRef<? super ClientEnvelope>> clients = new ConcurrentHashMap<>();
  private final Map<String, ServedMember> members = new ConcurrentHashMap<>();
  private final Set<String> withheld = ConcurrentHashMap.newKeySet();

  private volatile Function<String, List<String>> otherPlaces = group -> List.of();
  private volatile Predicate<String> mayServe = process -> true;

  private Clients(ActorSystem<?> system) {
    this.system = system;
    pollTimer = new PollTimer(system);
    own =
        ((ExtendedActorSystem) Adapter.toClassic(system)).provider().getDefaultAddress().toString();
    ActorRef<Object> unused =
        Transport.of(system)
            .start(
                Behaviors.setup(context -> {
                  ClientEndpoint endpoint =
                      new ClientEndpoint(this, () -> context.getSelf().tell(ClientEndpoint.FLUSH));
                  return Behaviors.receiveMessage(message -> {
                    receive(endpoint, message);
                    return Behaviors.same();
                  });
                }),
                NAME,
                DispatcherSelector.fromConfig(MemberActors.DISPATCHER),
                ClientEnvelope.class,
                ClientEnvelope::process);
  }

  public static Clients of(ActorSystem<?> system) {
    return ID.apply(system);
  }

  private void receive(ClientEndpoint endpoint, Object message) {
    if (!(message instanceof ClientEnvelope envelope)) {
      endpoint.flush();
    } else if (envelope.fromClient()) {
      if (mayServe.test(envelope.process())) {
        endpoint.receive(envelope);
      }
    } else {
      ActorRef<? super ClientEnvelope> client = clients.get(envelope.client());
      if (client != null) {
        client.tell(envelope);
      }
    }
  }

  /** Artery address of this process. */
  String own() {
    return own;
  }

  PollTimer pollTimer() {
    return pollTimer;
  }

  /** Returns the actor that routes client messages in another process. */
  Transport.Recipient at(String process) {
    return Transport.of(system).recipient(process, NAME);
  }

  /**
   * Makes a local member available to remote clients.
   *
   * @return an action that unregisters the member
   */
  public Runnable serve(String group, ServedMember member) {
    members.put(group, member);
    return () -> members.remove(group, member);
  }

  /** Sets which addresses a client is given when it asks for a group that has no member here. */
  public void referTo(Function<String, List<String>> addressesByGroup) {
    otherPlaces = addressesByGroup;
  }

  /**
   * Sets which processes are served now, by their Artery address. Messages from the clients of
   * other processes are dropped, and those clients keep polling. The test must not block.
   */
  public void serveOnly(Predicate<String> processes) {
    mayServe = processes;
  }

  List<String> otherPlacesFor(String group) {
    return withheld.contains(group) ? List.of() : otherPlaces.apply(group);
  }

  /** Marks a group as internal, so that it accepts no requests from remote clients. */
  public void withhold(String group) {
    withheld.add(group);
  }

  /**
   * Returns the local member of a group, or null if there is none or the group is {@linkplain
   * #withhold internal}.
   */
  @Nullable ServedMember member(String group) {
    return withheld.contains(group) ? null : members.get(group);
  }

  /**
   * Returns the local member of an internal group, or null. Remote clients may ask such a member
   * only for the group's addresses.
   */
  @Nullable ServedMember withheldMember(String group) {
    return withheld.contains(group) ? members.get(group) : null;
  }

  /**
   * Registers a client of this process, so that it receives its replies.
   *
   * @return the number that identifies the client in envelopes
   */
  long add(ActorRef<? super ClientEnvelope> client) {
    long number;
    do {
      number = TimeAndChance.of(system).newBootId();
    } while (clients.putIfAbsent(number, client) != null);
    return number;
  }

  void remove(long client) {
    clients.remove(client);
  }
}
