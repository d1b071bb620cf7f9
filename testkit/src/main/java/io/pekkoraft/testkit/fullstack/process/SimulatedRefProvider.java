package io.pekkoraft.testkit.fullstack.process;

import io.pekkoraft.testkit.fullstack.VirtualWorld;
import io.pekkoraft.transport.SimulationHooks;
import java.util.OptionalLong;
import java.util.function.Supplier;
import org.apache.pekko.actor.ActorPath;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.ActorSystemImpl;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.Deploy;
import org.apache.pekko.actor.DynamicAccess;
import org.apache.pekko.actor.InternalActorRef;
import org.apache.pekko.actor.LocalActorRefProvider;
import org.apache.pekko.actor.Props;
import org.apache.pekko.actor.RootActorPath;
import org.apache.pekko.annotation.InternalApi;
import org.apache.pekko.event.EventStream;
import org.apache.pekko.serialization.Serialization;
import scala.Option;

/**
 * Replaces Pekko's remoting, so that paths such as {@code pekko://system@host:port/...} reach other
 * simulated machines. Remote deployment and remote death watch are not supported. Pekko
 * instantiates this class from {@code pekko.actor.provider}.
 */
@InternalApi
public final class SimulatedRefProvider extends LocalActorRefProvider implements SimulationHooks {
  private final MachineBoot boot = MachineBoot.current();
  private final Address address = boot.machine().address();
  private final String here = address.toString();

  /** Called by Pekko. */
  public SimulatedRefProvider(
      String systemName,
      ActorSystem.Settings settings,
      EventStream eventStream,
      DynamicAccess dynamicAccess) {
    super(systemName, settings, eventStream, dynamicAccess);
  }

  @Override
  public void init(ActorSystemImpl system) {
    super.init(system);
    boot.attach(new ParcelSerializer(system, this));
  }

  /**
   * Moves Pekko's {@code eventStreamUnsubscriber} actor to the logging dispatcher. This is done in
   * code, because Pekko has no setting for it. The actor watches all subscribers, including the
   * loggers, so its work depends on the logging level. If it ran on a normal dispatcher, the
   * logging level would therefore change the run.
   */
  @Override
  public InternalActorRef actorOf(
      ActorSystemImpl system,
      Props props,
      InternalActorRef supervisor,
      ActorPath path,
      boolean systemService,
      Option<Deploy> deploy,
      boolean lookupDeploy,
      boolean async) {
    Props placed =
        systemService && path.name().startsWith("eventStreamUnsubscriber-")
            ? props.withDispatcher(PumpedExecutors.LOG_DISPATCHER)
            : boot.errors().watched(props, path);
    // The kit must see each sender. It would miss those whose messages wait for a new mailbox.
    boolean later = async && !boot.machine().world().oversights().isOn();
    return super.actorOf(
        system, placed, supervisor, path, systemService, deploy, lookupDeploy, later);
  }

  @Override
  public boolean takes(ActorRef recipient, Object message, ActorRef sender) {
    ActorPath path =
        ActorPath.fromString(recipient.path().toSerializationFormatWithAddress(address));
    return boot.machine().world().network().holdsAtHome(boot, path, message, sender);
  }

  /** Returns the seed in a test of the kit, so that consecutive seeds choose each host in turn. */
  @Override
  public int hostChoice() {
    VirtualWorld world = boot.machine().world();
    return world.oversights().isOn() ? (int) world.seed() : 0;
  }

  @Override
  public void mayHost(String singleton, Supplier<OptionalLong> token, Runnable handOver) {
    boot.machine().world().singletons().add(singleton, boot, token, handOver);
  }

  private boolean isHere(Address other) {
    return other.equals(address) || other.equals(rootPath().address());
  }

  @Override
  public ActorRef resolveActorRef(String path) {
    if (path.startsWith(here + "/")) {
      return super.resolveActorRef(rootPath().address() + path.substring(here.length()));
    }
    return path.indexOf('@') < 0 ? super.resolveActorRef(path) : remote(path);
  }

  private ActorRef remote(String path) {
    try {
      return new RemoteRef(boot, this, ActorPath.fromString(path));
    } catch (IllegalArgumentException malformed) {
      return deadLetters();
    }
  }

  @Override
  public ActorRef resolveActorRef(ActorPath path) {
    return path.address().equals(rootPath().address())
        ? super.resolveActorRef(path)
        : resolveActorRef(path.toSerializationFormat());
  }

  @Override
  public ActorRef rootGuardianAt(Address other) {
    return isHere(other)
        ? rootGuardian()
        : new RemoteRef(boot, this, new RootActorPath(other, "/"));
  }

  @Override
  public Option<Address> getExternalAddressFor(Address other) {
    if (isHere(other)) {
      return Option.apply(rootPath().address());
    }
    return other.hasGlobalScope() ? Option.apply(address) : Option.empty();
  }

  @Override
  public Address getDefaultAddress() {
    return address;
  }

  @Override
  public Serialization.Information serializationInformation() {
    return new Serialization.Information(address, boot.serializer().system());
  }
}
