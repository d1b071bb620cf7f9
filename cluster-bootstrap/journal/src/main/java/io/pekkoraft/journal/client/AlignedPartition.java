package io.pekkoraft.journal.client;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.api.ReadOutcome;
import io.pekkoraft.client.EpochBinding;
import io.pekkoraft.client.EpochRoute;
import io.pekkoraft.journal.protocol.FieldInput;
import io.pekkoraft.journal.protocol.JournalBatch;
import io.pekkoraft.journal.protocol.JournalOperation;
import io.pekkoraft.journal.protocol.JournalPage;
import io.pekkoraft.journal.protocol.MigrationOperation.ChangeLock;
import io.pekkoraft.journal.protocol.PageQuery;
import io.pekkoraft.journal.protocol.PartitionCondition;
import io.pekkoraft.journal.protocol.Stamps;
import io.pekkoraft.time.TimeAndChance;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * A route for requests to a partition. At the start of each epoch, it aligns the partition's clock
 * with the clocks of the other partitions. A partition's clock gives each event a timestamp (its
 * "stamp"), which queries use as the event's offset. After a restore or a recovery, one partition's
 * clock can be earlier than offsets that readers already hold. Those readers would then skip the
 * partition's new events. So the first command of an epoch records the epoch and advances the clock
 * to the highest clock value among the other partitions.
 *
 * <p>Every client delays its commands until the partition is aligned, but only the first client has
 * to read the other clocks. In state machine version 2, partitions that do not answer are ignored,
 * so that one lost partition cannot block the rest. That version also makes the clock jump forward
 * in a new epoch, past the offsets of lost events. A command that only locks or unlocks the journal
 * for a migration is sent at once, because it stores no events or states. Thread-safe.
 */
final class AlignedPartition implements EpochRoute {
  private static final byte[] LAST_EPOCH = new PageQuery.LastEpoch().encode();
  private static final byte[] LAST_STAMP = new PageQuery.LastStamp().encode();
  private static final byte[] CONDITION = new PageQuery.Condition().encode();

  /** The timeout for reading the other partitions' clocks in state machine version 2. */
  private static final Duration CLOCK_READ_TIMEOUT = Duration.ofSeconds(1);

  private final EpochRoute own;
  private final Map<String, EpochRoute> others;
  private final TimeAndChance time;

  /** Identifies the latest epoch in which the partition is known to be aligned. */
  private volatile @Nullable EpochBinding aligned;

  /**
   * @param others the groups of the other partitions, by their names
   */
  AlignedPartition(EpochRoute own, Map<String, EpochRoute> others, TimeAndChance time) {
    this.own = own;
    this.others = others;
    this.time = time;
  }

  @Override
  public long epoch() {
    return own.epoch();
  }

  @Override
  public CompletionStage<ReadOutcome> readIn(
      EpochBinding epoch, byte[] query, ReadConsistency consistency, Duration timeout) {
    return own.readIn(epoch, query, consistency, timeout);
  }

  @Override
  public CompletionStage<Outcome> proposeIn(EpochBinding epoch, byte[] command, Duration timeout) {
    if (epoch == aligned) {
      return own.proposeIn(epoch, command, timeout);
    }
    JournalBatch batch = JournalBatch.decode(command);
    if (batch.operations().stream().allMatch(ChangeLock.class::isInstance)) {
      // No clock may advance until an import has locked all partitions. Otherwise queries
      // could move past the stamps of the imported items.
      return own.proposeIn(
          epoch, others.isEmpty() ? command : batch.withoutTime().encode(), timeout);
    }
    Attempt attempt = new Attempt(epoch, command, time.monotonicNanos() + timeout.toNanos());
    return own.readIn(epoch, LAST_EPOCH, ReadConsistency.linearizable(), timeout)
        .thenCompose(attempt::onLastEpoch);
  }

  /** A command that waits for the alignment. If the alignment fails, the command is not sent. */
  private final class Attempt {
    private final EpochBinding epoch;
    private final byte[] command;
    private final long deadline;

    Attempt(EpochBinding epoch, byte[] command, long deadline) {
      this.epoch = epoch;
      this.command = command;
      this.deadline = deadline;
    }

    CompletionStage<Outcome> onLastEpoch(ReadOutcome outcome) {
      if (outcome instanceof ReadOutcome.Refused refused) {
        return CompletableFuture.completedFuture(refused.why());
      } else if (epoch.epoch() == 0) {
        return notYet("its epoch is not known");
      } else if (last(outcome) == epoch.epoch()) {
        return send();
      } else if (others.isEmpty()) {
        return onClocks(Map.of(), false);
      }
      return own.readIn(epoch, CONDITION, ReadConsistency.linearizable(), timeLeft())
          .thenCompose(condition -> askOthers(isVersion2(condition)));
    }

    private CompletionStage<Outcome> askOthers(boolean skipsSilent) {
      Duration timeout =
          skipsSilent
              ? Collections.min(List.of(CLOCK_READ_TIMEOUT, timeLeft().dividedBy(2)))
              : timeLeft();
      CompletionStage<Map<String, ReadOutcome>> clocks =
          CompletableFuture.completedFuture(new LinkedHashMap<>());
      for (var group : others.entrySet()) {
        clocks =
            clocks.thenCombine(
                group
                    .getValue()
                    .readIn(EpochBinding.NONE, LAST_STAMP, ReadConsistency.linearizable(), timeout),
                (known, clock) -> {
                  known.put(group.getKey(), clock);
                  return known;
                });
      }
      return clocks.thenCompose(known -> onClocks(known, skipsSilent));
    }

    private CompletionStage<Outcome> onClocks(
        Map<String, ReadOutcome> clocks, boolean skipsSilent) {
      long latest = 0;
      for (var clock : clocks.entrySet()) {
        ReadOutcome outcome = clock.getValue();
        if (outcome instanceof ReadOutcome.Answered) {
          latest = Math.max(latest, last(outcome));
        } else if (!skipsSilent) {
          return notYet("the group '" + clock.getKey() + "' does not answer");
        }
      }
      List<JournalOperation> close = List.of(new JournalOperation.Close(Stamps.micros(latest)));
      JournalBatch first = new JournalBatch(1, time.timeOfDayMicros(), epoch.epoch(), 0, close);
      return own.proposeIn(epoch, first.encode(), timeLeft())
          .thenCompose(
              outcome -> outcome.isAnswered() ? send() : notYet("the outcome was " + outcome));
    }

    private CompletionStage<Outcome> send() {
      aligned = epoch;
      return own.proposeIn(epoch, command, timeLeft());
    }

    private Duration timeLeft() {
      return Duration.ofNanos(Math.max(1, deadline - time.monotonicNanos()));
    }
  }

  private static boolean isVersion2(ReadOutcome condition) {
    return condition instanceof ReadOutcome.Answered answered
        && !JournalPage.decode(answered.answer(), PartitionCondition::read, 0, 0).items().isEmpty();
  }

  private static long last(ReadOutcome answered) {
    return JournalPage.decode(((ReadOutcome.Answered) answered).answer(), FieldInput::getByte, 0, 0)
        .last();
  }

  private static CompletionStage<Outcome> notYet(String reason) {
    return CompletableFuture.completedFuture(
        new Outcome.NoLeader("a new or restored partition first sets its clock, but " + reason));
  }
}
