package io.pekkoraft.journal.entities;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.pekkoraft.cluster.FreePorts;
import io.pekkoraft.cluster.OperatorException;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.replicated.Replicated;
import io.pekkoraft.testing.Program;
import java.io.File;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs each includable configuration file in a JVM that has only the dependencies that the file
 * requires. Other tests have optional libraries such as Sharding on their class path, so they would
 * miss an accidental dependency.
 */
@Tag("slow")
class SmallestDependencyTest {
  /**
   * Matches the libraries on the test class path that neither the core nor the journal requires.
   */
  private static final String OPTIONAL =
      "(testkit|sharding|management|discovery|projection|jdbc|jackson|micrometer|-tests)[^/]*$"
          + "|/testkit/target/classes$|/core/target/test-classes$";

  private static final String JOURNAL = "(rocksdb|journal-plugin)[^/]*$|/journal/target/classes$";

  @TempDir Path directory;

  private String run(String leftOut, String... files) {
    String classPath =
        Stream.of(Program.CLASS_PATH.split(File.pathSeparator, -1))
            .filter(Pattern.compile(leftOut).asPredicate().negate())
            .collect(joining(File.pathSeparator));
    return Program.java(classPath, Application.class.getName(), List.of("-XX:TieredStopAtLevel=1"))
        .variable("PORT", FreePorts.take())
        .with(List.of(files))
        .in(directory)
        .output();
  }

  @Test
  void the_core_config_files_need_only_the_core_library() {
    assertThat(run(OPTIONAL + "|" + JOURNAL, "application", "cluster", "dev", "test"))
        .contains("application replied 1", "cluster replied 1", "dev replied 1")
        .containsPattern("test was refused: .* can include pekko-raft-dev.conf");
  }

  @Test
  void the_journal_config_file_needs_no_optional_library() {
    assertThat(run(OPTIONAL, "journal")).contains("journal replied [tea]");
  }

  /**
   * For each configuration file named in the arguments, starts a group of one member and prints the
   * result of one write.
   */
  static final class Application {
    private static final String CONFIG =
        """
        include classpath("pekko-raft-application.conf")
        pekko.actor.provider = cluster
        pekko.remote.artery.canonical { hostname = 127.0.0.1, port = ${PORT} }
        pekko-raft.request-timeout = 60 s
        pekko-raft.node { id = a, data-dir = data-FILE }
        pekko-raft.node.members = [{ id = a, host = 127.0.0.1, port = ${PORT} }]
        include required(classpath("pekko-raft-FILE.conf"))
        """;

    private Application() {}

    public static void main(String[] files) {
      for (String file : files) {
        try {
          System.out.println(file + " replied " + write(file));
        } catch (OperatorException refusal) {
          System.out.println(file + " was refused: " + refusal.getMessage());
        }
      }
    }

    private static Object write(String file) {
      boolean persists = file.equals("journal");
      ActorSystem<Cart.Add> system =
          ActorSystem.create(
              persists ? new Cart("ann") : Behaviors.empty(),
              "shop",
              ConfigFactory.load(ConfigFactory.parseString(CONFIG.replace("FILE", file))));
      try {
        return (persists ? addToCart(system) : count(system)).toCompletableFuture().join();
      } finally {
        system.terminate();
        system.getWhenTerminated().toCompletableFuture().join();
      }
    }

    private static CompletionStage<List<String>> addToCart(ActorSystem<Cart.Add> cart) {
      return AskPattern.ask(
          cart, replyTo -> new Cart.Add("tea", replyTo), Duration.ofSeconds(60), cart.scheduler());
    }

    private static CompletionStage<Long> count(ActorSystem<?> system) {
      return PekkoRaft.get(system)
          .start(Replicated.of("counter", 0L, Long.class, Long::sum))
          .ask(1L);
    }
  }
}
