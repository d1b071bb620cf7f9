package io.pekkoraft.testkit;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.layout.SessionRequest;
import io.pekkoraft.log.LogEntry;
import io.pekkoraft.testkit.engine.SimulatedMember;
import io.pekkoraft.testkit.engine.Simulator;
import io.pekkoraft.testkit.invariant.Invariants;
import io.pekkoraft.testkit.workload.HashedState;
import java.nio.ByteBuffer;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Simulated clients that use sessions. A client retries each command on random members until the
 * outcome is known, even while an earlier attempt is in flight. Sometimes a client stays idle until
 * its session expires.
 */
final class SessionClients {
  private static final int CLIENTS = 3;
  private static final int MOST_WAITING = 4;
  private static final long MILLI = 1_000_000;

  /** The first operation id in runs without timers. No other client uses this range of ids. */
  private static final long FIRST_OPERATION = 1L << 40;

  private final Simulator simulation;
  private final SplittableRandom random;
  private final BooleanSupplier goOn;
  private final boolean timers;
  private long nextOperation;

  private SessionClients(Simulator simulation, long seed, BooleanSupplier goOn) {
    this.timers = seed % ONE_OF_WITH_TIMERS == 0 || besideReaders(seed);
    this.nextOperation = timers ? HashedState.FIRST_FOR_TIMERS : FIRST_OPERATION;
    this.simulation = simulation;
    this.random = new SplittableRandom(seed * 31 + 20);
    this.goOn = goOn;
  }

  /** Every 13th seed has session clients. They use a separate random generator. */
  static final int ONE_OF = 13;

  /** Every 17th seed has session clients whose commands start timers. */
  static final int ONE_OF_WITH_TIMERS = 17;

  static boolean isIn(long seed) {
    return seed % ONE_OF == 0 || seed % ONE_OF_WITH_TIMERS == 0 || besideReaders(seed);
  }

  /**
   * Returns whether the seed combines continuous reads with sessions and timers. A quarter of the
   * seeds with continuous reads do so.
   */
  private static boolean besideReaders(long seed) {
    return Plan.reads(seed) && seed % 32 == 30;
  }

  /**
   * @param goOn returns false when the clients should stop
   */
  static void begin(Simulator simulation, long seed, BooleanSupplier goOn) {
    SessionClients clients = new SessionClients(simulation, seed, goOn);
    for (int i = 0; i < CLIENTS; i++) {
      clients.new Client().open();
    }
  }

  private void later(long maxMillis, Runnable what) {
    simulation.schedule(
        random.nextLong(maxMillis * MILLI),
        () -> {
          if (goOn.getAsBoolean()) {
            what.run();
          }
        });
  }

  private void ask(SessionRequest request, Consumer<Outcome> then) {
    OperatorRequest asked =
        new OperatorRequest(LogEntry.Kind.SESSION, request.toBytes()) {
          @Override
          public void answered(Outcome outcome) {
            then.accept(outcome);
          }
        };
    SimulatedMember node = simulation.nodes().get(random.nextInt(simulation.nodes().size()));
    if (node.isRunning()) {
      node.running().propose(asked);
    }
    simulation.schedule(random.nextLong(20, 2_000) * MILLI, asked::deadline);
  }

  private byte[] command(long operation) {
    Invariants.of(simulation).timers().asked(operation);
    return ByteBuffer.allocate(Long.BYTES).putLong(operation).array();
  }

  /** A client that opens a new session whenever its previous one has ended. */
  private final class Client {
    private final long liveMillis = random.nextLong(2_000, 20_000);
    private TreeSet<Long> waiting = new TreeSet<>();
    private long session;
    private long nextNumber;

    void open() {
      session = 0;
      nextNumber = 1;
      waiting = new TreeSet<>();
      ask(
          new SessionRequest.Open(liveMillis * MILLI),
          outcome -> {
            if (outcome instanceof Outcome.Committed committed && session == 0) {
              session = committed.index();
              next();
            } else {
              later(500, this::open);
            }
          });
    }

    private void next() {
      if (waiting.size() < MOST_WAITING) {
        long number = nextNumber++;
        waiting.add(number);
        new Command(session, number, nextOperation++).ask();
      }
      if (timers && random.nextBoolean()) {
        SessionClients.this.ask(
            new SessionRequest.Timed(command(nextOperation++)), outcome -> {}); // not retried
      }
      long opened = session;
      later(
          random.nextInt(30) == 0 ? 3 * liveMillis : 600,
          () -> {
            if (session == opened) {
              next();
            }
          });
    }

    private final class Command {
      private final long of;
      private final long number;
      private final long operation;
      private final byte[] command;
      private boolean doubtful;

      Command(long of, long number, long operation) {
        this.of = of;
        this.number = number;
        this.operation = operation;
        this.command = command(operation);
      }

      void ask() {
        if (session != of) {
          return; // the command's session has ended
        }
        SessionClients.this.ask(
            new SessionRequest.Command(of, number, waiting.first(), command), this::answered);
      }

      private void answered(Outcome outcome) {
        if (session != of) {
          return;
        }
        boolean known = outcome instanceof Outcome.Committed || outcome instanceof Outcome.Rejected;
        if (!known) {
          doubtful |= outcome instanceof Outcome.Indeterminate;
          simulation.counters().add(Counters.Kind.SESSION_RETRIED);
          later(300, this::ask);
          return;
        }
        Invariants.of(simulation).sessions().answered(operation, outcome, doubtful);
        waiting.remove(number);
        if (outcome instanceof Outcome.Committed) {
          simulation.counters().add(Counters.Kind.SESSION_ANSWERED);
        } else {
          simulation.counters().add(Counters.Kind.SESSION_OVER);
          session = 0;
          later(500, Client.this::open);
        }
      }
    }
  }
}
