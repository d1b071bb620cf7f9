package io.pekkoraft.client;

import io.pekkoraft.transport.MemberActors;
import io.pekkoraft.transport.Transport;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.DeadLetterSuppression;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.jspecify.annotations.Nullable;

/**
 * Tells the remote clients of a process when to poll their members. The clients share one timer,
 * whose ticks are called rounds, and one subscription to connection events. The timer and the
 * subscription exist only while there are clients. Thread-safe.
 *
 * <p>An active client is notified in each round, unless polls are being throttled. A resting (idle)
 * client is notified once every {@link #IDLE_ROUNDS} rounds. With {@code pekko-raft.sleep.clients},
 * that interval is multiplied by the number of resting clients, but never exceeds {@link
 * #SLEEP_ROUNDS} rounds. When a member's process disconnects or reconnects, all resting clients
 * poll, because the process may have been replaced.
 */
final class PollTimer {
  /**
   * The number of rounds between a client's polls when it has no pending requests at the polled
   * member.
   */
  static final int IDLE_ROUNDS = 20;

  /**
   * The longest interval between polls of a resting client: sixty election timeouts, which is also
   * how long a group sleeps.
   */
  private static final int SLEEP_ROUNDS = 60 * RemoteMember.POLLS_UNTIL_LOST;

  /**
   * The usual limit on resting clients that poll in one round. When a process is lost, this limit
   * spreads the polls over several rounds, because the members may be busy with elections.
   */
  private static final int TURNS_IN_A_ROUND = 50;

  /**
   * After a round with more polls than this, active clients skip some rounds. Otherwise the polls
   * of a thousand clients could crowd out requests, and the answers could be so late that clients
   * would consider the members unreachable.
   */
  private static final int POLLS_IN_AN_INTERVAL = 300;

  /** A notification to a client. */
  sealed interface Message extends DeadLetterSuppression {}

  enum Visit implements Message {
    /** Sent to an active client. */
    ROUND,
    /** Sent to a resting client whose poll is due. */
    REFRESH
  }

  record ConnectionClosed(String process) implements Message {}

  private final ActorSystem<?> system;
  private final Duration interval;
  private final int longestRestRounds;
  private final Set<Client> awake = new LinkedHashSet<>();

  /** The round in which each resting client was last notified, oldest first. */
  private final Map<Client, Long> resting = new LinkedHashMap<>();

  /** The clients that watch each process. */
  private final Map<String, Set<Client>> watchers = new TreeMap<>();

  /** A count of recent polls. Each round reduces it by {@link #POLLS_IN_AN_INTERVAL}. */
  private int recentPolls;

  private long round;
  private long contactChangedInRound = -1;
  private @Nullable Runnable stop;

  PollTimer(ActorSystem<?> system) {
    this.system = system;
    this.interval =
        system
            .settings()
            .config()
            .getDuration("pekko-raft.election-timeout")
            .dividedBy(RemoteMember.POLLS_UNTIL_LOST);
    this.longestRestRounds = RemoteClient.sleepsIn(system) ? SLEEP_ROUNDS : IDLE_ROUNDS;
  }

  /** The time from one round to the next. */
  Duration interval() {
    return interval;
  }

  /**
   * Adds a client, which starts out active.
   *
   * @param tell sends a notification to the client, and must not block
   */
  synchronized Client add(Consumer<Message> tell) {
    if (stop == null) {
      stop = start();
    }
    Client client = new Client(tell);
    awake.add(client);
    return client;
  }

  private Runnable start() {
    Cancellable rounds =
        system
            .scheduler()
            .scheduleWithFixedDelay(
                interval,
                interval,
                this::nextRound,
                system
                    .dispatchers()
                    .lookup(DispatcherSelector.fromConfig(MemberActors.DISPATCHER)));
    Runnable unwatch =
        Transport.of(system).watch(this::watched, this::onClosed, this::onContactChanged);
    return () -> {
      rounds.cancel();
      unwatch.run();
    };
  }

  private synchronized void nextRound() {
    round++;
    recentPolls = Math.max(0, recentPolls - POLLS_IN_AN_INTERVAL);
    if (recentPolls == 0) {
      awake.forEach(client -> client.tell.accept(Visit.ROUND));
    } else {
      awake.forEach(client -> client.leftOutRounds++);
    }
    long restRounds = Math.min(longestRestRounds, (long) IDLE_ROUNDS * resting.size());
    long dueIfVisitedBy = Math.max(round - restRounds, contactChangedInRound);
    int mostTurns = Math.max(TURNS_IN_A_ROUND, resting.size() / longestRestRounds + 1);
    for (int turns = 0; turns < mostTurns && !resting.isEmpty(); turns++) {
      Map.Entry<Client, Long> oldest = resting.entrySet().iterator().next();
      if (oldest.getValue() > dueIfVisitedBy) {
        return;
      }
      Client client = oldest.getKey();
      resting.remove(client);
      resting.put(client, round);
      client.tell.accept(Visit.REFRESH);
    }
  }

  private synchronized List<String> watched() {
    return List.copyOf(watchers.keySet());
  }

  private synchronized void onClosed(String process) {
    ConnectionClosed closed = new ConnectionClosed(process);
    watchers.getOrDefault(process, Set.of()).forEach(client -> client.tell.accept(closed));
  }

  private synchronized void onContactChanged() {
    contactChangedInRound = round;
  }

  /** One client's registration with the timer. Used by that client's actor. */
  final class Client {
    private final Consumer<Message> tell;
    private List<String> processes = List.of();
    private int leftOutRounds;

    private Client(Consumer<Message> tell) {
      this.tell = tell;
    }

    /** Counts a poll that the client has sent on a {@link Visit#ROUND}. */
    void countPoll() {
      synchronized (PollTimer.this) {
        recentPolls++;
      }
    }

    /** Returns and resets the number of rounds that this client skipped because of throttling. */
    int takeLeftOutRounds() {
      synchronized (PollTimer.this) {
        int rounds = leftOutRounds;
        leftOutRounds = 0;
        return rounds;
      }
    }

    void rest() {
      synchronized (PollTimer.this) {
        if (awake.remove(this)) {
          resting.put(this, round);
        }
      }
    }

    void wake() {
      synchronized (PollTimer.this) {
        resting.remove(this);
        awake.add(this);
      }
    }

    /** Replaces the set of processes to which connections are kept for this client. */
    void watch(List<String> wanted) {
      if (wanted.equals(processes)) {
        return;
      }
      synchronized (PollTimer.this) {
        for (String process : processes) {
          watchers.computeIfPresent(
              process,
              (same, clients) -> clients.remove(this) && clients.isEmpty() ? null : clients);
        }
        for (String process : wanted) {
          watchers.computeIfAbsent(process, first -> new LinkedHashSet<>()).add(this);
        }
        processes = wanted;
      }
    }

    void remove() {
      watch(List.of());
      synchronized (PollTimer.this) {
        awake.remove(this);
        resting.remove(this);
        if (awake.isEmpty() && resting.isEmpty() && stop != null) {
          stop.run();
          stop = null;
          recentPolls = 0;
        }
      }
    }
  }
}
