package io.pekkoraft.observe;

import io.pekkoraft.log.NodeId;
import io.pekkoraft.role.context.NodeObserver;
import io.pekkoraft.time.Deadlines;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Warns when a member or a leader has been missing for ten seconds, and again when that is over.
 * Each line covers all groups of this process that have the same trouble. A process that is
 * shutting down does not warn, because the others may be stopping too. Thread-safe.
 *
 * <p>The process has one timer for all groups, which runs only while a line may become due. Times
 * are counted in the ticks of that timer. A pause of the process therefore counts as a single tick,
 * and the members can read their waiting messages before anybody is called silent.
 */
public final class AbsenceLog implements Extension {
  private static final Logger LOG = LoggerFactory.getLogger("io.pekkoraft.node");
  private static final Duration TICK = Duration.ofSeconds(1);
  private static final int PATIENCE_TICKS = 10;

  private static final ExtensionId<AbsenceLog> ID =
      new ExtensionId<>() {
        @Override
        public AbsenceLog createExtension(ActorSystem<?> system) {
          return new AbsenceLog(system);
        }
      };

  /**
   * @param member the member that {@code self} misses, or null if it misses a leader
   */
  private record Subject(NodeId self, @Nullable NodeId member) {}

  private final ActorSystem<?> system;
  private final Map<Subject, Absence> absences = new LinkedHashMap<>();
  private long ticks;
  private boolean isTicking;

  private AbsenceLog(ActorSystem<?> system) {
    this.system = system;
  }

  public static AbsenceLog of(ActorSystem<?> system) {
    return ID.apply(system);
  }

  /** Returns the observer through which a member reports to this log. */
  public NodeObserver observer(String group, NodeId self) {
    return new NodeObserver() {
      @Override
      public void missing(@Nullable NodeId member) {
        begin(new Subject(self, member), group);
      }

      @Override
      public void missingEnded(@Nullable NodeId member, String how) {
        end(new Subject(self, member), group, how);
      }
    };
  }

  private synchronized void begin(Subject subject, String group) {
    absences.computeIfAbsent(subject, Absence::new).unreported.put(group, dueTick());
    keepTicking();
  }

  private synchronized void end(Subject subject, String group, String how) {
    Absence absence = absences.get(subject);
    if (absence != null) {
      absence.end(group, how);
      keepTicking();
    }
  }

  /** A running timer may be about to tick, so its next tick does not count. */
  private long dueTick() {
    return ticks + PATIENCE_TICKS + (isTicking ? 1 : 0);
  }

  private void keepTicking() {
    absences.values().removeIf(absence -> absence.reported.isEmpty() && !absence.hasLineToCome());
    if (!isTicking && absences.values().stream().anyMatch(Absence::hasLineToCome) && !isEnding()) {
      isTicking = true;
      try {
        var unused =
            system
                .scheduler()
                .scheduleOnce(
                    TICK,
                    this::tick,
                    system.classicSystem().dispatchers().lookup(Deadlines.DISPATCHER));
      } catch (IllegalStateException schedulerIsShutDown) {
        LOG.debug("the actor system has terminated", schedulerIsShutDown);
      }
    }
  }

  private synchronized void tick() {
    ticks++;
    isTicking = false;
    absences.values().forEach(Absence::logWhatIsDue);
    keepTicking();
  }

  private boolean isEnding() {
    return CoordinatedShutdown.get(system).getShutdownReason().isPresent();
  }

  /** The groups in which one subject is missing, or was until recently. */
  private final class Absence {
    private final Subject subject;

    /** The tick at which each group's warning is due. */
    final Map<String, Long> unreported = new HashMap<>();

    final Set<String> reported = new TreeSet<>();

    /** The reported groups whose end is not logged yet, by the way in which it has ended. */
    private final Map<String, Set<String>> ended = new TreeMap<>();

    private long endDueTick;

    Absence(Subject subject) {
      this.subject = subject;
    }

    boolean hasLineToCome() {
      return !unreported.isEmpty() || !ended.isEmpty();
    }

    /** The line about the end waits for the other groups, but no longer than a warning would. */
    void end(String group, String how) {
      unreported.remove(group);
      if (reported.remove(group)) {
        if (ended.isEmpty()) {
          endDueTick = dueTick();
        }
        ended.computeIfAbsent(how, first -> new TreeSet<>()).add(group);
        if (reported.isEmpty()) {
          logEnd();
        }
      }
    }

    void logWhatIsDue() {
      if (ticks >= endDueTick) {
        logEnd();
      }
      if (unreported.isEmpty() || ticks < Collections.min(unreported.values())) {
        return;
      }
      // A leadership that moves here brings a known silent member along. That is news only if the
      // number of its groups doubles, as when a process dies that had lacked only one member.
      boolean isNews = subject.member() == null || unreported.size() >= reported.size();
      reported.addAll(unreported.keySet());
      unreported.clear();
      if (isNews) {
        warn(
            subject.member() == null
                ? "has known no leader for %s s in %s. An election needs a majority of the voters, so check that the other members run and can be reached (docs/operations/troubleshoot.md)"
                    .formatted(PATIENCE_TICKS, describe(reported))
                : "the member %s has not answered for %s s in %s. Check that it runs and can be reached"
                    .formatted(subject.member(), PATIENCE_TICKS, describe(reported)));
      }
    }

    private void logEnd() {
      String who = subject.member() == null ? "" : "the member " + subject.member() + " ";
      String rest = reported.isEmpty() ? "" : ", but not in " + describe(reported);
      ended.forEach((how, groups) -> warn(who + how + " in " + describe(groups) + rest));
      ended.clear();
    }

    private void warn(String line) {
      if (!isEnding()) {
        LOG.warn("{}{} {}", subject.self(), subject.member() == null ? "" : ":", line);
      }
    }
  }

  private static String describe(Collection<String> groups) {
    return groups.size() == 1
        ? "the group '" + GroupNames.brief(groups) + "'"
        : groups.size() + " groups (" + GroupNames.brief(groups) + ")";
  }
}
