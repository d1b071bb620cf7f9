package io.pekkoraft.testkit.engine;

import io.pekkoraft.testkit.InvariantViolation;
import io.pekkoraft.testkit.Picture;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides which runs get a {@link Picture}, and writes the files to {@code target/pictures}. With
 * {@code -Draft.picture=failed}, the default, each failed run gets one. With {@code all} every run
 * gets one, and with {@code none} no run does.
 */
public final class Pictures {
  private static final Path DIRECTORY = Path.of("target", "pictures");

  private static final ThreadLocal<Boolean> RECORDS = ThreadLocal.withInitial(() -> false);
  private static final ThreadLocal<Picture> LAST = new ThreadLocal<>();

  /** Which runs get a picture. */
  public enum Wanted {
    NONE,
    FAILED,
    ALL
  }

  private Pictures() {}

  /** Returns which runs get a picture, according to the system property {@code raft.picture}. */
  public static Wanted wanted() {
    return switch (System.getProperty("raft.picture", "failed")) {
      case "all" -> Wanted.ALL;
      case "none" -> Wanted.NONE;
      default -> Wanted.FAILED;
    };
  }

  /**
   * Returns the file for the picture with this name.
   *
   * @param name the name of the run. Characters that are not safe in a file name become hyphens
   */
  public static Path file(String name) {
    return DIRECTORY.resolve(name.replaceAll("[^A-Za-z0-9_.]+", "-") + ".html");
  }

  /**
   * Runs a simulation, at first without recording, so that runs that pass are not slowed down. If
   * the run fails, this method repeats it with a recorder and adds the picture's path to the
   * failure.
   *
   * @param name the name of the picture's file
   * @param run performs the run, the same way each time. It must pass its simulation to the given
   *     consumer before any member starts
   */
  public static <T> T ofSimulator(String name, Function<Consumer<Simulator>, T> run) {
    return again(
        name,
        () -> run.apply(simulation -> {}),
        made -> run.apply(simulation -> made.set(Picture.of(simulation))));
  }

  /**
   * Runs any code that creates clusters on this thread, and repeats it with a recorder if it fails.
   * The picture shows the last cluster that the code created.
   *
   * @param run performs the run, the same way each time
   */
  public static <T> T of(String name, Supplier<T> run) {
    return again(
        name,
        run,
        made -> {
          beginScenario();
          try {
            return run.get();
          } finally {
            made.set(endScenario());
          }
        });
  }

  private static <T> T again(
      String name, Supplier<T> run, Function<AtomicReference<@Nullable Picture>, T> recorded) {
    if (wanted() == Wanted.ALL) {
      return recorded(name, recorded);
    }
    try {
      return run.get();
    } catch (RuntimeException | Error failure) {
      if (wanted() == Wanted.NONE) {
        throw failure;
      }
      try {
        recorded(name, recorded);
      } catch (RuntimeException | Error again) {
        if (!again.getClass().equals(failure.getClass())) {
          again.addSuppressed(failure); // the second failure may come from the recorder
        }
        throw again;
      }
      throw new IllegalStateException(
          "the run is not deterministic: it failed, but passed when repeated", failure);
    }
  }

  private static <T> T recorded(
      String name, Function<AtomicReference<@Nullable Picture>, T> recorded) {
    AtomicReference<@Nullable Picture> picture = new AtomicReference<>();
    T result;
    try {
      result = recorded.apply(picture);
    } catch (InvariantViolation violation) {
      throw violation.with("picture: " + write(name, picture.get()));
    } catch (RuntimeException | Error failure) {
      writeFailed(name, picture.get(), failure);
      throw failure;
    }
    write(name, picture.get());
    return result;
  }

  /** Writes the picture of a failed run, and attaches its path to the failure. */
  public static void writeFailed(String name, @Nullable Picture picture, Throwable failure) {
    if (picture != null) {
      picture.failed(failure.toString());
      Path file = write(name, picture);
      System.out.println("picture: " + file);
      failure.addSuppressed(new Written(file));
    }
  }

  public static @Nullable Path write(String name, @Nullable Picture picture) {
    if (picture == null) {
      return null;
    }
    Path file = file(name).toAbsolutePath();
    picture.titled(name).writeTo(file);
    return file;
  }

  /** Starts to record the clusters that this thread creates, unless pictures are turned off. */
  public static void beginScenario() {
    RECORDS.set(wanted() != Wanted.NONE);
    LAST.remove();
  }

  /** Returns whether this thread is recording the clusters that it creates. */
  public static boolean isScenario() {
    return RECORDS.get();
  }

  /**
   * Reports that a cluster was created. Between {@link #beginScenario} and {@link #endScenario},
   * the cluster is recorded in case its picture is needed.
   *
   * @param recorder starts the recording of the cluster
   */
  public static void made(Supplier<Picture> recorder) {
    if (RECORDS.get()) {
      LAST.set(recorder.get());
    }
  }

  /**
   * Stops recording new clusters on this thread.
   *
   * @return the picture of the last cluster that this thread created, or null if there is none
   */
  public static @Nullable Picture endScenario() {
    Picture last = LAST.get();
    LAST.remove();
    RECORDS.remove();
    return last;
  }

  /** A suppressed exception that only adds the picture's path to a failure. */
  static final class Written extends RuntimeException {
    private static final long serialVersionUID = 1L;

    Written(@Nullable Path file) {
      super("picture: " + file, null, false, false);
    }
  }
}
