package io.pekkoraft.journal.entities;

import io.pekkoraft.client.ClientScheduler;
import io.pekkoraft.journal.RaftReadJournal;
import io.pekkoraft.journal.protocol.Partitioning;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.persistence.query.Offset;

/** Entities of one process that write all the time, and a live query of all diaries. */
final class SteadyDiaries {
  private final List<Diary> diaries = new ArrayList<>();
  private final Map<String, Long> lastDelivered = new HashMap<>();
  private final List<String> problems = new ArrayList<>();
  private long confirmed;
  private long delivered;
  private int writing;
  private boolean isEnding;

  /** Starts one entity in each partition. Each entity pauses between its writes. */
  SteadyDiaries(ActorSystem<?> system, String node, Duration pause) {
    int partitions = system.settings().config().getInt(Partitioning.SETTING);
    writing = partitions;
    for (int partition = 0; partition < partitions; partition++) {
      diaries.add(new Diary(system, idIn(partition, partitions, node)));
    }
    ClientScheduler scheduler = ClientScheduler.of(system);
    diaries.forEach(diary -> write(diary, scheduler, pause));
    var unused =
        RaftReadJournal.get(system)
            .eventsByTag("diaries", Offset.noOffset())
            .runForeach(event -> onEvent(event.persistenceId(), event.sequenceNr()), system)
            .whenComplete((done, failure) -> onProblem("the query has ended: " + failure));
  }

  static String idIn(int partition, int partitions, String prefix) {
    Partitioning partitioning = new Partitioning("journal", partitions);
    return IntStream.iterate(0, i -> i + 1)
        .mapToObj(i -> prefix + i + "-diary")
        .filter(id -> partitioning.ofId("Diary|" + id) == partition)
        .findFirst()
        .orElseThrow();
  }

  private synchronized void write(Diary diary, ClientScheduler scheduler, Duration pause) {
    if (isEnding) {
      writing--;
      return;
    }
    var unused =
        diary
            .append("x")
            .thenRun(this::onConfirmed)
            .thenRun(() -> scheduler.schedule(pause, () -> write(diary, scheduler, pause)));
  }

  private synchronized void onConfirmed() {
    confirmed++;
  }

  private synchronized void onEvent(String id, long number) {
    long before = lastDelivered.getOrDefault(id, 0L);
    if (number != before + 1) {
      onProblem(id + ": event " + number + " follows " + before);
    }
    lastDelivered.put(id, number);
    delivered++;
  }

  private synchronized void onProblem(String problem) {
    problems.add(problem);
  }

  synchronized void endWrites() {
    isEnding = true;
  }

  synchronized boolean isWriting() {
    return writing > 0;
  }

  synchronized long confirmed() {
    return confirmed;
  }

  synchronized long delivered() {
    return delivered;
  }

  /** Returns the problems so far. A stopped entity means that a write has failed. */
  synchronized List<String> problems() {
    return diaries.stream().anyMatch(Diary::isStopped)
        ? List.of("a write has failed")
        : List.copyOf(problems);
  }
}
