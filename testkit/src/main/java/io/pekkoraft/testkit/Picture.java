package io.pekkoraft.testkit;

import io.pekkoraft.annotation.StableApi;
import io.pekkoraft.testkit.engine.Simulator;
import io.pekkoraft.testkit.engine.SimulatorRecorder;
import io.pekkoraft.testkit.picture.Page;
import io.pekkoraft.testkit.picture.Recorder;
import io.pekkoraft.testkit.picture.Recording;
import java.nio.file.Path;
import org.apache.pekko.annotation.InternalApi;

/**
 * A diagram of a run, as a single HTML file. It shows each message, what happened to it, and the
 * state of every member at each instant.
 */
@StableApi
public final class Picture {
  /** The number of steps that a picture keeps by default. It keeps the last steps of the run. */
  public static final int MAX_STEPS = Integer.getInteger("raft.picture.steps", 20_000);

  private final Recorder recorder;
  private String title = "";

  private Picture(Recorder recorder) {
    this.recorder = recorder;
  }

  /** Starts to record the simulation. Recording does not change the run. */
  @InternalApi
  public static Picture of(Simulator simulation) {
    return of(simulation, MAX_STEPS);
  }

  /**
   * Starts to record the simulation, with a limit on the picture's size.
   *
   * @param maxSteps how many of the last steps are kept
   */
  @InternalApi
  public static Picture of(Simulator simulation, int maxSteps) {
    return new Picture(SimulatorRecorder.attach(simulation, maxSteps));
  }

  /** Returns a picture of an existing recording. */
  @InternalApi
  public static Picture of(Recorder recorder) {
    return new Picture(recorder);
  }

  /** Sets the title, which should describe the run in a few words. */
  public Picture titled(String what) {
    title = what;
    return this;
  }

  /**
   * Marks the run as failed for a reason other than a violated invariant.
   *
   * @param what the failed expectation, such as the message of an assertion
   */
  public void failed(String what) {
    recorder.failed("an expectation of the test", what);
  }

  /** Returns what has been recorded so far. */
  @InternalApi
  public Recording recording() {
    return recorder.recording();
  }

  /**
   * Writes what has been recorded so far. The same run always gives the same bytes.
   *
   * @param file the file to write. Missing parent directories are created
   * @throws java.io.UncheckedIOException if the file cannot be written
   */
  public void writeTo(Path file) {
    page().write(recording(), file);
  }

  /** Returns the HTML text that {@link #writeTo} would write. */
  public String html() {
    return page().html(recording());
  }

  private Page page() {
    Recording recording = recording();
    if (recording.invariant().isEmpty()) { // a failed run's picture ends at the failure
      recording.until(recorder.nowNanos());
    }
    return new Page(
        title.isEmpty() ? recorder.replay() : title,
        recording.invariant(),
        recording.violation(),
        recorder.replay());
  }
}
