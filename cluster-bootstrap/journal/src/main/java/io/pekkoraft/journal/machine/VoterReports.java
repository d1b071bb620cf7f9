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
 * What the voters have said about their clocks and disks. Commands are judged by these reports and
 * never by the member's own clock or disk, so all members come to the same results.
 *
 * <p>Only the last three reports for each voter are kept, whoever has sent them. So those of a
 * voter that is gone drop out after a few rounds of the others.
 */
final class VoterReports {
  private static final int ROUNDS = 3;

  private final List<Report> recent = new ArrayList<>();

  /** These follow from the reports. */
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
    // Of two reports the earlier one counts, because the journal's time never goes back. But if two
    // voters are all, one can go on beside a witness, and the other's report then stands still.
    int median = times.length == 2 && last.voters() > 2 ? 0 : times.length / 2;
    latestMicros = times[median] + JournalLimits.LEAD_MICROS;
    latestForGapMicros = times[times.length / 2] + JournalLimits.LEAD_MICROS;
    earliestMicros = times[(times.length - 1) / 2];
    boolean hasHeardAll = recent.size() == ROUNDS * last.voters();
    long unheard = hasHeardAll ? 0 : Math.max(0, last.voters() - latest.size());
    isFull = withRoom < latest.size() && withRoom + unheard < last.needed();
  }

  /** Returns the sender's time of day, unless that is far ahead of most voters' clocks. */
  long timeOf(JournalBatch batch) {
    return concern(batch) ? Math.min(batch.micros(), latestMicros) : batch.micros();
  }

  /**
   * Like {@link #timeOf}, but of two reports the later one counts. A gap that ended too early would
   * let readers skip new events, which is worse than a time that is ahead.
   */
  long timeForGap(JournalBatch batch) {
    return concern(batch) ? Math.min(batch.micros(), latestForGapMicros) : batch.micros();
  }

  /** Returns a time that most voters' clocks have passed, or 0 if none is known. */
  long passedMicros(JournalBatch batch) {
    return concern(batch) ? earliestMicros : 0;
  }

  /** Whether a disk is low, and too few voters have room to commit without it. */
  boolean isFull(JournalBatch batch) {
    return isFull && concern(batch);
  }

  /** A restored partition may be on other machines, and its reports are as old as the backup. */
  private boolean concern(JournalBatch batch) {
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
