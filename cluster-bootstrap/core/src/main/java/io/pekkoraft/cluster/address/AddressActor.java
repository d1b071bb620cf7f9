package io.pekkoraft.cluster.address;

import io.pekkoraft.log.NodeId;
import io.pekkoraft.transport.AddressBook;
import io.pekkoraft.transport.Transport;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the address book up to date by exchanging {@link Introduction}s with the processes that may
 * be members. Each process runs one such actor, at the same path.
 */
public final class AddressActor extends AbstractBehavior<AddressActor.Command> {
  private static final Logger LOG = LoggerFactory.getLogger(AddressActor.class);
  private static final String NAME = "raft-addresses";
  private static final String DISPATCHER = "pekko-raft.state-machine-dispatcher";

  /** Once all members are known, lookups run only at every tenth tick. */
  private static final int TICKS_PER_REFRESH = 10;

  /** The messages of the actor. */
  public sealed interface Command
      permits Introduction, Tick, Looked, NotFound, Admitted, DisputeOver {}

  private enum Tick implements Command {
    TICK
  }

  private record Looked(Set<String> addresses) implements Command {}

  private record NotFound(Throwable cause) implements Command {}

  private record Admitted(Map<NodeId, Long> incarnations) implements Command {}

  private record DisputeOver(NodeId node) implements Command {}

  /**
   * The settings of the actor.
   *
   * @param self this process
   * @param listed the configured members
   * @param joins true if this process joins existing groups instead of forming them
   * @param book the known addresses, which the actor updates
   * @param askInterval the time between two rounds of requests
   */
  public record Settings(
      Introduction self,
      Set<NodeId> listed,
      boolean joins,
      AddressBook book,
      Candidates candidates,
      Duration askInterval) {}

  /** Receives the actor's findings. It is called by the actor, and may block on disk I/O. */
  public interface Listener {

    /** Called when a lookup has returned new addresses, which may include this process's own. */
    void foundProcesses();

    /** Called when the address book has changed. */
    void learnt(Map<NodeId, String> addresses);

    /**
     * Called when another process has this node's id. The listener then stops the local members
     * that are trying to join their groups. A member may begin to rejoin at any later time, so the
     * call is repeated for every message from that process.
     *
     * @param isNews true only for the first call after each start of the other process
     */
    void duplicateProcess(Introduction other, boolean isNews);
  }

  private final Settings settings;
  private final Listener listener;
  private final TimerScheduler<Command> timers;
  private final KnownMembers known;
  private final Set<Long> reportedBootIds = new HashSet<>();
  private Set<String> found = Set.of();
  private long rounds;
  private String lastProblem = "";

  private AddressActor(
      ActorContext<Command> context,
      TimerScheduler<Command> timers,
      Settings settings,
      Listener listener) {
    super(context);
    this.settings = settings;
    this.listener = listener;
    this.timers = timers;
    this.known = new KnownMembers(settings.self(), settings.listed(), settings.joins());
    timers.startTimerWithFixedDelay(Tick.TICK, Tick.TICK, Duration.ZERO, settings.askInterval());
  }

  /**
   * Starts the actor under {@code /system}, where the other processes look for it.
   *
   * @return a reference that is only for use with {@link #admit}
   */
  public static ActorRef<Command> start(
      ActorSystem<?> system, Settings settings, Listener listener) {
    Behavior<Command> behavior =
        Behaviors.setup(context ->
            Behaviors.withTimers(timers -> new AddressActor(context, timers, settings, listener)));
    return Transport.of(system)
        .start(
            behavior,
            NAME,
            DispatcherSelector.fromConfig(DISPATCHER),
            Introduction.class,
            Introduction::address);
  }

  /** Tells the actor the members of a group, with the incarnations of their data directories. */
  public static void admit(ActorRef<Command> addresses, Map<NodeId, Long> incarnations) {
    addresses.tell(new Admitted(new TreeMap<>(incarnations)));
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onMessage(Introduction.class, this::onIntroduction)
        .onMessage(Tick.class, tick -> onTick())
        .onMessage(Looked.class, this::onLooked)
        .onMessage(NotFound.class, this::onNotFound)
        .onMessage(DisputeOver.class, this::onDisputeOver)
        .onMessage(
            Admitted.class,
            admitted -> {
              admitted.incarnations().forEach(known::admit);
              return this;
            })
        .build();
  }

  // --- sending introductions

  private Behavior<Command> onTick() {
    if (rounds++ % TICKS_PER_REFRESH == 0 || !known.complete()) {
      Set<String> everywhere = new HashSet<>(settings.book().addresses().values());
      everywhere.addAll(found);
      everywhere.forEach(this::ask);
      getContext()
          .pipeToSelf(
              settings.candidates().look(),
              (addresses, failure) ->
                  addresses == null ? new NotFound(failure) : new Looked(addresses));
    }
    return this;
  }

  private Behavior<Command> onLooked(Looked looked) {
    lastProblem = "";
    Set<String> news = new HashSet<>(looked.addresses());
    news.removeAll(found);
    found = looked.addresses();
    news.forEach(this::ask);
    if (!news.isEmpty()) {
      listener.foundProcesses();
    }
    return this;
  }

  private Behavior<Command> onNotFound(NotFound failed) {
    String problem = failed.cause().toString();
    if (!problem.equals(lastProblem)) {
      lastProblem = problem;
      LOG.warn("looking for the members (pekko-raft.addresses) failed: {}", problem);
    }
    return this;
  }

  private void ask(String address) {
    if (!address.equals(settings.self().address())) {
      tell(address, true);
    }
  }

  private void tell(String address, boolean question) {
    try {
      Transport.of(getContext().getSystem())
          .recipient(address, NAME)
          .tell(settings.self().asking(question));
    } catch (IllegalArgumentException malformed) {
      LOG.debug("'{}' is not a valid address: {}", address, malformed.toString());
    }
  }

  // --- receiving introductions

  private Behavior<Command> onIntroduction(Introduction who) {
    if (who.question() && who.cluster().equals(settings.self().cluster())) {
      tell(who.address(), false);
    }
    Introduction refused = known.settle(who);
    if (refused != null && reportedBootIds.add(refused.bootId())) {
      LOG.error(
          "two processes say that they are '{}': the one at {} is used, the one at {} is ignored."
              + " Give each its own pekko-raft.node.id.",
          who.node(),
          who.address(),
          refused.address());
    }
    handle(known.hear(who));
    return this;
  }

  private void handle(IntroductionResult result) {
    if (result instanceof IntroductionResult.Member member) {
      learn(member.who());
    } else if (result instanceof IntroductionResult.Disputed disputed) {
      NodeId node = disputed.newcomer().node();
      if (node != null && !timers.isTimerActive(node)) {
        ask(disputed.present().address());
        timers.startSingleTimer(node, new DisputeOver(node), settings.askInterval());
      }
    } else if (result instanceof IntroductionResult.DuplicateProcess second) {
      listener.duplicateProcess(second.other(), reportedBootIds.add(second.other().bootId()));
    } else if (result instanceof IntroductionResult.Stranger stranger
        && reportedBootIds.add(stranger.who().bootId())) {
      LOG.warn("the process at {} {}", stranger.who().address(), stranger.why());
    }
  }

  private Behavior<Command> onDisputeOver(DisputeOver dispute) {
    Introduction newcomer = known.replace(dispute.node());
    if (newcomer != null) {
      learn(newcomer);
    }
    return this;
  }

  private void learn(Introduction member) {
    NodeId node = member.node();
    @Nullable String before = node == null ? null : settings.book().address(node);
    if (node != null && !member.address().equals(before)) {
      settings.book().put(node, member.address());
      LOG.info("'{}' is at {}{}", node, member.address(), before == null ? "" : ", was " + before);
      listener.learnt(settings.book().addresses());
    }
  }
}
