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
 * Routes the {@link ClientEnvelope}s that reach this process: requests to its {@link
 * ClientEndpoint}, and answers to its own remote clients, which also share its {@link PollTimer}.
 * One for each actor system. Thread-safe.
 */
public final class Clients implements Extension {
  /** Below {@code /system}; no group's member has it, whatever the group is called. */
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

  private Clients(ActorSystem<?> system) {
    this.system = system;
    pollTimer = new PollTimer(system);
    own =
        ((ExtendedActorSystem) Adapter.toClassic(system)).provider().getDefaultAddress().toString();
    ActorRef<Object> unused =
        Transport.of(system)
            .start(
                Behaviors.setup(
                    context -> {
                      ClientEndpoint endpoint =
                          new ClientEndpoint(
                              this, () -> context.getSelf().tell(ClientEndpoint.LEAVE));
                      return Behaviors.receiveMessage(
                          message -> {
                            hear(endpoint, message);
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

  private void hear(ClientEndpoint endpoint, Object message) {
    if (!(message instanceof ClientEnvelope envelope)) {
      endpoint.leave();
    } else if (envelope.fromClient()) {
      endpoint.hear(envelope);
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

  /** The clients' actor of another process. */
  Transport.Recipient at(String process) {
    return Transport.of(system).recipient(process, NAME);
  }

  /**
   * From now on clients in other processes can ask a member that runs here.
   *
   * @return ends that
   */
  public Runnable serve(String group, ServedMember member) {
    members.put(group, member);
    return () -> members.remove(group, member);
  }

  /** Sets which addresses a client is given when it asks for a group that has no member here. */
  public void referTo(Function<String, List<String>> addressesByGroup) {
    otherPlaces = addressesByGroup;
  }

  List<String> otherPlacesFor(String group) {
    return withheld.contains(group) ? List.of() : otherPlaces.apply(group);
  }

  /** A group that is not the application's, and has no clients in other processes. */
  public void withhold(String group) {
    withheld.add(group);
  }

  /** The member of a group that clients in other processes may ask; null if there is none. */
  @Nullable ServedMember member(String group) {
    return withheld.contains(group) ? null : members.get(group);
  }

  /** The member of a withheld group, which only says who the members are; else null. */
  @Nullable ServedMember withheldMember(String group) {
    return withheld.contains(group) ? members.get(group) : null;
  }

  /**
   * From now on a client of this process hears what is said to it.
   *
   * @return its number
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
