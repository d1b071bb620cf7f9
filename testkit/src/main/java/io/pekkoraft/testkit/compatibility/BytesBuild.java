package io.pekkoraft.testkit.compatibility;

import io.pekkoraft.api.StateMachine;
import io.pekkoraft.testkit.workload.BytesText;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A state machine of the byte API, whose values are the same only if their bytes are. */
record BytesBuild(Supplier<? extends StateMachine> machines, List<byte[]> commands)
    implements CheckedBuild {

  @Override
  public String text(RecordedValue value) {
    return BytesText.of(value.bytes()).strip();
  }

  @Override
  public String group() {
    return "of the byte API";
  }

  @Override
  public StateMachine newMachine() {
    return machines.get();
  }

  /** A state machine cannot say which commands are new, but it may throw at them when too early. */
  @Override
  public List<RecordedValue> examples(int version) {
    List<RecordedValue> examples =
        new ArrayList<>(commands.stream().map(RecordedValue::of).toList());
    if (version < newMachine().newestVersion()) {
      for (int at = firstFailure(version, examples);
          at >= 0;
          at = firstFailure(version, examples)) {
        examples.remove(at);
      }
    }
    return examples;
  }

  private int firstFailure(int version, List<RecordedValue> examples) {
    Replay replay = new Replay(this, version);
    for (int i = 0; i < examples.size(); i++) {
      try {
        var unused = replay.apply(examples.get(i));
      } catch (Exception | AssertionError tooEarly) {
        return i;
      }
    }
    return -1;
  }

  @Override
  public byte[] inLog(RecordedValue command) {
    return command.bytes();
  }

  @Override
  public RecordedValue reply(byte[] result) {
    return RecordedValue.of(result);
  }

  @Override
  public RecordedValue state(StateMachine machine) {
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    try {
      machine.writeSnapshot(out);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return RecordedValue.of(out.toByteArray());
  }

  @Override
  public RecordedValue reloaded(int version, RecordedValue state) {
    StateMachine machine = newMachine();
    machine.useVersion(version);
    try {
      machine.restore(new ByteArrayInputStream(state.bytes()));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return state(machine);
  }

  @Override
  public boolean areSame(RecordedValue one, RecordedValue other) {
    return one.equals(other);
  }

  @Override
  public List<StoredType> types(List<RecordedRun> runs, Format format) {
    return List.of();
  }

  @Override
  public Map<String, Incompatibility> unseen(List<StoredType> types) {
    return Map.of();
  }

  @Override
  public List<Incompatibility> unreadableFor(RecordedBuild recorded) {
    int version = recorded.newestVersion();
    for (RecordedValue state : recorded.lastRun().states()) {
      RecordedValue now;
      try {
        now = reloaded(version, state);
      } catch (RuntimeException reportedByHistoryCheck) {
        break;
      }
      if (!now.equals(state)) {
        return List.of(
            Incompatibility.of(
                    "A snapshot of version %d is written differently.%s"
                        .formatted(
                            version,
                            BytesText.difference(
                                "recorded: ", state.bytes(), "now:      ", now.bytes())),
                    "In a rolling upgrade, an old member that gets such a snapshot may stop.",
                    "Write the new format only after useVersion(%d).".formatted(version + 1))
                .safeIf("the released code reads the new format", "snapshot"));
      }
    }
    return List.of();
  }

  @Override
  public List<Incompatibility> missingExamples(@Nullable RecordedBuild recorded) {
    return List.of();
  }

  @Override
  public String howToChangeBehavior(int nextVersion) {
    return ("Keep the old behavior, return %d from newestVersion, and switch when useVersion is"
            + " called with it. If you have changed nothing, the state machine is not"
            + " deterministic.")
        .formatted(nextVersion);
  }

  @Override
  public String howToStayReadable() {
    return "Keep the code that reads the commands and snapshots of every earlier version.";
  }
}
