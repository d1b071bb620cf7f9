package io.pekkoraft.journal.entities;

import io.pekkoraft.cluster.RaftMember;
import io.pekkoraft.journal.RaftJournal;
import io.pekkoraft.journal.client.JournalRequestException;
import io.pekkoraft.simulated.Backup;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import io.pekkoraft.time.TimeAndChance;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorSystem;

/** Simulated processes with the replicated journal, and shorthands for tests. */
record SimulatedEntities(ApplicationCluster cluster) implements AutoCloseable {
  static final Duration LIMIT = Duration.ofSeconds(60);
  static final String INCLUDE = "include classpath(\"pekko-raft-journal.conf\")\n";
  static final ApplicationTestKit KIT = ApplicationTestKit.of(system -> {}).config(INCLUDE);

  /** Pekko stops an entity whose request the journal refuses, and the tests check those ends. */
  SimulatedEntities {
    cluster.expectError(JournalRequestException.class);
  }

  static SimulatedEntities start(ApplicationTestKit kit) {
    return new SimulatedEntities(kit.start());
  }

  /** Returns a unique actor name, which is deterministic in a simulation. */
  static String newName(ActorSystem<?> system) {
    return "entity" + TimeAndChance.of(system).newBootId();
  }

  Diary diary(String process, String id) {
    return cluster.on(process, system -> new Diary(system, id));
  }

  Note note(String process, String id) {
    return cluster.on(process, system -> new Note(system, id));
  }

  RaftMember member(String process) {
    return RaftJournal.get(cluster.system(process)).member().orElseThrow();
  }

  /** Waits until a running process leads the journal's group. */
  String leader() {
    cluster.await("a leader", LIMIT, () -> cluster.names().stream().anyMatch(this::leads));
    return cluster.names().stream().filter(this::leads).findFirst().orElseThrow();
  }

  private boolean leads(String process) {
    return cluster.isRunning(process)
        && RaftJournal.get(cluster.system(process))
            .member()
            .map(RaftMember::leadership)
            .isPresent();
  }

  void awaitReady(String process) {
    await(cluster.on(process, system -> RaftJournal.get(system).whenReady(LIMIT)));
  }

  /** Makes the member commit its store and compact its log. */
  void commit(String process) {
    await(cluster.on(process, system -> member(process).snapshot(LIMIT)));
  }

  Backup backUp(String process, Path directory) {
    awaitReady(process);
    return new Backup(cluster, process, member(process), directory);
  }

  /** Kills a process, and starts it as the only member of the restored journal. */
  void restore(Backup backup, String process) {
    cluster.crash(process);
    backup.restoreAt(process);
    cluster.start(process);
    awaitReady(process);
  }

  <T> T await(CompletionStage<T> stage) {
    return cluster.await("an answer", LIMIT, stage);
  }

  @Override
  public void close() {
    cluster.close();
  }
}
