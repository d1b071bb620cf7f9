package io.pekkoraft.server;

import com.typesafe.config.ConfigException;
import io.pekkoraft.cli.server.ServerCommand;
import io.pekkoraft.cli.server.ServerProgram;
import io.pekkoraft.cluster.OperatorException;
import io.pekkoraft.cluster.config.ProductVersion;
import io.pekkoraft.transport.tls.OpenRemoting;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Runs the server process. The exit code is 0 after a requested stop (SIGTERM, Ctrl-C), and 1 after
 * an unexpected error. After an {@link OperatorException}, the process prints the exception's
 * message to standard error and exits with the exception's exit code.
 */
public final class Server implements ServerProgram {
  private static final String LOGGING = "logback.configurationFile";
  private static final int UNEXPECTED = 1;

  /** How long a signal waits for a start to finish. A start can hang, for example on its disk. */
  private static final long START_PATIENCE_SECONDS = 10;

  private final CompletableFuture<Integer> ended = new CompletableFuture<>();

  public static void main(String[] arguments) {
    System.exit(new Server().run(arguments));
  }

  /** Returns the exit code, once the node has stopped by itself. */
  @Override
  public int run(String[] arguments) {
    if (System.getProperty(LOGGING) == null) {
      System.setProperty(LOGGING, "pekko-raft-node-logback.xml");
    }
    try {
      ServerCommand options = ServerCommand.parse(arguments);
      if (options == null) {
        return 0;
      }
      requireLibraries();
      start(options);
      return ended.join();
    } catch (OperatorException wrong) {
      reportFailure(wrong);
      return ended.join();
    } catch (RuntimeException | Error unexpected) {
      // An Error is caught too. Otherwise the threads that have already started would keep a
      // useless process alive.
      unexpected.printStackTrace();
      ended.complete(UNEXPECTED);
      return UNEXPECTED;
    }
  }

  /** The starters for Scala bring this jar for its status page, but none of its dependencies. */
  private static void requireLibraries() {
    List<String> missing = new ArrayList<>();
    if (Server.class.getClassLoader().getResource("org/apache/pekko/http/javadsl/Http.class")
        == null) {
      missing.add("org.apache.pekko:pekko-http");
    }
    if (Server.class
            .getClassLoader()
            .getResource("io/micrometer/prometheusmetrics/PrometheusConfig.class")
        == null) {
      missing.add("io.micrometer:micrometer-registry-prometheus");
    }
    if (!missing.isEmpty()) {
      throw OperatorException.configuration(
          "the server needs " + String.join(" and ", missing) + " on the class path.");
    }
  }

  /**
   * Starts the node. A signal during the start stops the node as soon as it has started, or ends
   * the process if that takes too long.
   */
  private void start(ServerCommand options) {
    CompletableFuture<Optional<RunningNode>> started = new CompletableFuture<>();
    Runtime.getRuntime().addShutdownHook(new Thread(() -> stop(started), "stop"));
    try {
      logVersion();
      ServerConfiguration configuration =
          ConfigurationLoader.load(file(options, System.getenv()), System.getenv());
      refuseOpenRemoting(configuration);
      started.complete(Optional.of(RunningNode.start(configuration, this::reportFailure)));
      if (configuration.stopWhenStdinEnds()) {
        stopAtEndOf(System.in);
      }
    } finally {
      started.complete(Optional.empty());
    }
  }

  /** The library checks this too, but only after the actor system has opened its port. */
  private static void refuseOpenRemoting(ServerConfiguration configuration) {
    try {
      OpenRemoting.check(configuration.all(), System.getenv());
    } catch (IllegalStateException open) {
      throw OperatorException.configuration(open.getMessage() + ".");
    } catch (ConfigException wrong) {
      throw OperatorException.configuration("configuration: " + wrong.getMessage());
    }
  }

  /**
   * Creates the logger only now, because {@link #run} must first choose the logging configuration.
   */
  private static void logVersion() {
    LoggerFactory.getLogger(Server.class)
        .info(
            "pekko-raft {} starts on Java {} with a heap of at most {} MiB",
            ProductVersion.get(),
            Runtime.version(),
            Runtime.getRuntime().maxMemory() >> 20);
  }

  private static @Nullable Path file(ServerCommand options, Map<String, String> environment) {
    String given = options.config();
    if (given != null) {
      return path(given);
    }
    String file = Environment.value(environment, Environment.FILE);
    return file == null || file.isEmpty() ? null : path(file);
  }

  private static Path path(String file) {
    try {
      return Path.of(file);
    } catch (InvalidPathException wrong) {
      throw OperatorException.configuration(
          "the configuration file cannot be opened under LC_ALL="
              + System.getenv("LC_ALL")
              + ", which cannot encode its name; set LC_ALL=C.UTF-8.");
    }
  }

  private void reportFailure(OperatorException wrong) {
    print(System.err, "pekko-raft: " + wrong.getMessage() + "\n");
    ended.complete(wrong.exitCode());
  }

  private void stopAtEndOf(InputStream input) {
    Thread reader =
        new Thread(
            () -> {
              try {
                input.transferTo(OutputStream.nullOutputStream());
              } catch (IOException gone) {
                // A read error counts as the end of the input.
              }
              ended.complete(0);
            },
            "stdin");
    reader.setDaemon(true);
    reader.start();
  }

  /**
   * The shutdown hook. Halts the JVM explicitly, because a signal would otherwise give a non-zero
   * exit code for a requested stop.
   */
  private void stop(CompletableFuture<Optional<RunningNode>> started) {
    started
        .completeOnTimeout(Optional.empty(), START_PATIENCE_SECONDS, TimeUnit.SECONDS)
        .join()
        .ifPresent(RunningNode::stop);
    Runtime.getRuntime().halt(ended.getNow(0));
  }

  private static void print(PrintStream stream, String text) {
    byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
    stream.write(bytes, 0, bytes.length);
    stream.flush();
  }
}
