package io.pekkoraft.testkit.compatibility;

import io.pekkoraft.api.StateMachine;
import io.pekkoraft.machine.ProtocolState;
import io.pekkoraft.machine.UsesAgenda;
import io.pekkoraft.machine.VaryingResults;
import io.pekkoraft.testkit.compatibility.RecordedRun.Step;
import io.pekkoraft.testkit.workload.StandaloneLog;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The code under test: a replicated state, or a state machine of the byte API. */
interface CheckedBuild extends ValueLines {

  String group();

  StateMachine newMachine();

  /** Returns the user's examples that the version can apply. */
  List<RecordedValue> examples(int version);

  /** Returns the bytes that a log has for the command. */
  byte[] inLog(RecordedValue command);

  RecordedValue reply(byte[] result);

  /** Returns the cause if a result is neither a reply nor a refusal, and otherwise null. */
  default @Nullable String failureIn(byte[] result) {
    return null;
  }

  RecordedValue state(StateMachine machine);

  /** Loads a state, an effect or a timer's command as from a snapshot, and writes it again. */
  RecordedValue reloaded(int version, RecordedValue value);

  /** Returns whether two values are the same, apart from the order of their sets and maps. */
  boolean areSame(RecordedValue one, RecordedValue other);

  default boolean haveSameReply(Step one, Step other) {
    return one.digest().equals(other.digest()) && areSame(one.reply(), other.reply());
  }

  /** Returns the position of the first request in which two lists differ, or -1. */
  default int firstDifferentRequest(List<Request> one, List<Request> other) {
    int shared = Math.min(one.size(), other.size());
    for (int i = 0; i < shared; i++) {
      Request request = one.get(i);
      Request otherRequest = other.get(i);
      if (!request.line().equals(otherRequest.line())
          || !areSame(request.value(), otherRequest.value())) {
        return i;
      }
    }
    return one.size() == other.size() ? -1 : shared;
  }

  /** Has a machine report its timers and effects. The byte API records none of them. */
  default void reportRequests(StateMachine machine, Consumer<Request> listener) {}

  /** Returns the first version in which a handler takes a context. */
  default int contextVersion() {
    return newMachine() instanceof UsesAgenda user ? user.agendaVersion() : UsesAgenda.NEVER;
  }

  /** Returns the types of the definition, and those that the runs contain. */
  List<StoredType> types(List<RecordedRun> runs, Format format);

  /** Returns the places that the check cannot see into, by the names that accept them. */
  Map<String, Incompatibility> unseen(List<StoredType> types);

  /**
   * Returns what this build can write, but the recorded one cannot read or does not treat alike.
   */
  List<Incompatibility> unreadableFor(RecordedBuild recorded);

  /** Names the classes of commands that neither the examples nor the recording have. */
  List<Incompatibility> missingExamples(@Nullable RecordedBuild recorded);

  /** Tells the user how to change what a command does. */
  String howToChangeBehavior(int nextVersion);

  /** Tells the user how to keep stored values readable. */
  String howToStayReadable();

  /** Applies commands to a new state machine, one by one. */
  final class Replay {
    /** The steps that have failed, with their causes. */
    final Map<Step, String> failures = new LinkedHashMap<>();

    private final CheckedBuild build;
    private final StateMachine machine;
    private final ProtocolState protocol = new ProtocolState();
    private final List<Request> reported = new ArrayList<>();
    private int applied;

    Replay(CheckedBuild build, int version) {
      this.build = build;
      machine = build.newMachine();
      build.reportRequests(machine, reported::add);
      for (int earlier = 2; earlier < version; earlier++) { // a group leaves out no version
        machine.useVersion(earlier);
      }
      useVersion(version);
    }

    void useVersion(int version) {
      StandaloneLog.useVersion(protocol, machine, version);
    }

    RecordedRun run(int version, List<RecordedValue> commands) {
      RecordedValue before = state();
      List<Step> steps = new ArrayList<>();
      commands.forEach(command -> steps.add(apply(command)));
      return new RecordedRun(version, before, steps);
    }

    RecordedValue state() {
      return build.state(machine);
    }

    Step apply(RecordedValue command) {
      List<Request> requests = new ArrayList<>();
      Consumer<String> fired =
          timer -> {
            if (machine instanceof UsesAgenda) {
              requests.add(Request.firing(timer).earlier());
              reported.forEach(request -> requests.add(request.earlier()));
              reported.clear();
            }
          };
      byte[] result =
          StandaloneLog.apply(protocol, machine, applied++, build.inLog(command), fired);
      requests.addAll(reported);
      reported.clear();
      String digest =
          machine instanceof VaryingResults varying
              ? "%016x".formatted(varying.digestOf(result))
              : "";
      Step step = new Step(command, build.reply(result), digest, state(), requests);
      String failure = build.failureIn(result);
      if (failure != null) {
        failures.put(step, failure);
      }
      return step;
    }
  }

  default RecordedRun run(int version, List<RecordedValue> commands) {
    return new Replay(this, version).run(version, commands);
  }

  /** Continues the recorded life of a group through the versions that it does not have yet. */
  default List<RecordedRun> upgrades(List<RecordedRun> recorded, int newest) {
    if (newest == 1 || newest == recorded.size()) {
      return recorded;
    }
    List<RecordedRun> all = new ArrayList<>(recorded);
    Replay replay = new Replay(this, 1);
    for (int version = 1; version <= newest; version++) {
      if (version > 1) {
        replay.useVersion(version);
      }
      if (version <= recorded.size()) {
        var unused = replay.run(version, recorded.get(version - 1).commands());
      } else {
        all.add(replay.run(version, examples(version)));
      }
    }
    return all;
  }
}
