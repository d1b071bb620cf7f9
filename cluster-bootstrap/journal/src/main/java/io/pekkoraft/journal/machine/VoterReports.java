package io.pekkoraft.journal.machine;

import io.pekkoraft.journal.protocol.FieldInput;
import io.pekkoraft.journal.protocol.FieldOutput;
import io.pekkoraft.journal.protocol.JournalBatch;
import io.pekkoraft.journal.protocol.JournalLimits;
import io.pekkoraft.journal.protocol.JournalOperation;
import io.pekkoraft.journal.protocol.JournalOperation.Report;
import io.pekkoraft.journal.store.OrderedStore;
import io.pekkoraft.journal.store.StoreView;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The voters' recent reports of their clocks and disks. The state machine uses these reports
 * instead of the local clock and disk, so that all members compute the same results.
 *
 * <p>With n voters, the last 3n reports are kept, regardless of their senders. So the reports of a
 * voter that is down are soon displaced by those of the others.
 */
final class VoterReports {
  private static final int ROUNDS = 3;

  private final List<Report> recent = new ArrayList<>();

  /** This field and the following ones are derived from {@link #recent}. */
  private long epoch;

  private long latestMicros = Long.MAX_VALUE;
  private long latestForGapMicros = Long.MAX_VALUE;
  private long earliestMicros;
  private boolean isFull;

  void add(Report report) {
    if (report.epoch() != epoch) {
      recent.clear();
    }
    recent.add(report);
    recent.subList(0, Math.max(0, recent.size() - ROUNDS * report.voters())).clear();
    evaluate();
  }

  private void evaluate() {
    if (recent.isEmpty()) {
      epoch = 0;
      latestMicros = Long.MAX_VALUE;
      latestForGapMicros = Long.MAX_VALUE;
      earliestMicros = 0;
      isFull = false;
      return;
    }
    Map<String, Report> byNode = new HashMap<>();
    recent.forEach(report -> byNode.put(report.node(), report));
    Collection<Report> latest = byNode.values();
    Report last = recent.get(recent.size() - 1);
    long[] times = latest.stream().mapToLong(Report::micros).sorted().toArray();
    long withRoom = latest.stream().filter(report -> !report.isDiskLow()).count();
    epoch = last.epoch();
    // If only two voters have reported, use the earlier time, because the journal's clock can never
    // go back after it has adopted a time that is too late. The exception is a group in which only
    // two voters have a store. There, one voter can form a majority with a witness while the other
    // voter is down and its report grows stale. So in such a group, use the later time.
    int median = times.length == 2 && last.voters() > 2 ? 0 : times.length / 2;
    latestMicros = times[median] + JournalLimits.LEAD_MICROS;
    latestForGapMicros = times[times.length / 2] + JournalLimits.LEAD_MICROS;
    earliestMicros = times[(times.length - 1) / 2];
    boolean hasHeardAll = recent.size() == ROUNDS * last.voters();
    long unheard = hasHeardAll ? 0 : Math.max(0, last.voters() - latest.size());
    isFull = withRoom < latest.size() && withRoom + unheard < last.needed();
  }

  /** Returns the sender's time of day, capped if it is far ahead of most voters' clocks. */
  long timeOf(JournalBatch batch) {
    return applyTo(batch) ? Math.min(batch.micros(), latestMicros) : batch.micros();
  }

  /**
   * Like {@link #timeOf}, but if only two voters have reported, the cap is based on the later of
   * their times. The result determines the end of the {@code OffsetGap} that a restore leaves,
   * which is the time range of the lost events. A gap that ends too early would let readers skip
   * new events, which is worse than a clock that is ahead.
   */
  long timeForGap(JournalBatch batch) {
    return applyTo(batch) ? Math.min(batch.micros(), latestForGapMicros) : batch.micros();
  }

  /** Returns a time that most voters' clocks have passed, or 0 if none is known. */
  long passedMicros(JournalBatch batch) {
    return applyTo(batch) ? earliestMicros : 0;
  }

  /** Returns whether disks are low on so many voters that the others cannot commit alone. */
  boolean isFull(JournalBatch batch) {
    return isFull && applyTo(batch);
  }

  /**
   * Reports apply only in their own epoch. After a restore they are stale, and may describe other
   * machines.
   */
  private boolean applyTo(JournalBatch batch) {
    return batch.epoch() == 0 || batch.epoch() == epoch;
  }

  void save(OrderedStore store) {
    if (!recent.isEmpty()) {
      FieldOutput out = new FieldOutput(256).putVarint(recent.size());
      recent.forEach(report -> report.write(out));
      store.put(StoreKeys.REPORTS, out.toBytes());
    }
  }

  void load(StoreView store) {
    byte[] stored = store.get(StoreKeys.REPORTS);
    recent.clear();
    if (stored != null) {
      recent.addAll(new FieldInput(stored).getList(in -> (Report) JournalOperation.read(in)));
    }
    evaluate();
  }
}
