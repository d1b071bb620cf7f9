package io.pekkoraft.failover.compare;

import io.pekkoraft.failover.ChildProcess;
import io.pekkoraft.failover.Options;
import io.pekkoraft.testing.Frozen;

/** The ways in which a process fails, which the option {@code --fault} selects. */
public enum Failure {
  KILL,
  /** The process stays frozen, so its connections stay open, as those of a dead machine do. */
  SILENCE;

  public static Failure of(Options options) {
    String fault = options.text("fault", "kill");
    return switch (fault) {
      case "kill" -> KILL;
      case "silence" -> SILENCE;
      default ->
          throw new IllegalArgumentException("no fault " + fault + "; there are kill and silence");
    };
  }

  public String signal() {
    return this == KILL ? "kill -9" : "SIGSTOP";
  }

  /** Kills or freezes the process, and returns the action that cleans it up. */
  public Runnable inflict(ChildProcess process) {
    if (this == KILL) {
      process.kill();
      return process::end;
    }
    Frozen frozen = Frozen.of(process.pid());
    return () -> {
      process.end();
      frozen.close();
    };
  }
}
