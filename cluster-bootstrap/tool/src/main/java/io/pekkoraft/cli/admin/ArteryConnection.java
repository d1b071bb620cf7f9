package io.pekkoraft.cli.admin;

import com.typesafe.config.Config;
import io.pekkoraft.cluster.DistantMember;
import io.pekkoraft.cluster.backup.BackupDriver;
import io.pekkoraft.cluster.backup.BackupProgress;
import io.pekkoraft.cluster.remote.RemoteAdmin;
import io.pekkoraft.cluster.remote.RemoteAnswer;
import io.pekkoraft.cluster.remote.RemoteQuestion;
import io.pekkoraft.observe.GroupsSummary;
import io.pekkoraft.transport.tls.SecretProbe;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.pekko.actor.ActorIdentity;
import org.apache.pekko.actor.AddressFromURIString;
import org.apache.pekko.actor.Identify;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.pattern.Patterns;
import org.jspecify.annotations.Nullable;

/**
 * A connection to an application, through the Artery address of one of its processes. While the
 * connection is open, it runs a small actor system.
 */
public final class ArteryConnection implements AutoCloseable {
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(3);
  private static final Duration MAX_REQUEST_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration TERMINATION_TIMEOUT = Duration.ofSeconds(3);

  /** After this time without an answer, the member's secret is compared with the tool's. */
  private static final Duration SILENCE = Duration.ofSeconds(1);

  /** The actor system name that {@code run-cluster} and the server use. */
  private static final String DEFAULT_SYSTEM = "pekko-raft";

  private static final Pattern MEMBER =
      Pattern.compile(
          "(?:(?<protocol>pekko|akka)://)?(?:(?<system>[^@/:]+)@)?(?<host>[^@/\\[\\]:]+|\\[[^]]+]):(?<port>\\d{1,5})");

  private final ActorSystem<Void> system;
  private final String hostAndPort;
  private final Duration requestTimeout;

  private ArteryConnection(ActorSystem<Void> system, String hostAndPort, Duration requestTimeout) {
    this.requestTimeout = requestTimeout;
    this.system = system;
    this.hostAndPort = hostAndPort;
  }

  /**
   * @param member {@code HOST:PORT} or {@code SYSTEM@HOST:PORT}
   * @param file the application's configuration file, which supplies the TLS settings; null to use
   *     the configuration on the class path
   * @param wait the longest time to wait for an answer
   */
  public static ArteryConnection open(String member, @Nullable Path file, Duration wait) {
    Matcher parts = parts(member);
    String hostAndPort = parts.group("host") + ':' + parts.group("port");
    Config settings = ToolSettings.of(file, hostSeenFrom(parts), parts.group("protocol"));
    return new ArteryConnection(
        ActorSystem.create(Behaviors.empty(), RemoteAdmin.SEEKER, settings),
        hostAndPort,
        wait.compareTo(MAX_REQUEST_TIMEOUT) < 0 ? wait.plusNanos(1) : MAX_REQUEST_TIMEOUT);
  }

  private static Matcher parts(String member) {
    Matcher parts = MEMBER.matcher(member);
    if (!parts.matches()) {
      throw new IllegalArgumentException(
          "--member takes HOST:PORT, the member's pekko.remote.artery.canonical.hostname and port,"
              + " not "
              + member);
    }
    return parts;
  }

  /**
   * Returns the address of the local network interface through which the member is reached. The
   * member sends its replies to that address.
   */
  private static InetAddress hostSeenFrom(Matcher member) {
    String host = member.group("host");
    String place = host + ':' + member.group("port");
    try (Socket socket = new Socket()) {
      InetAddress there = InetAddress.getByName(host);
      socket.connect(
          new InetSocketAddress(there, Integer.parseInt(member.group("port"))),
          (int) CONNECT_TIMEOUT.toMillis());
      return socket.getLocalAddress();
    } catch (UnknownHostException unknown) {
      throw notFound("there is no host " + host);
    } catch (IOException | IllegalArgumentException refused) {
      throw notFound(
          "no process can be reached at "
              + place
              + " ("
              + refused.getMessage()
              + "): is the application up, and does this address match its"
              + " pekko.remote.artery.canonical.hostname and port?");
    }
  }

  @Override
  public void close() {
    system.terminate();
    try {
      system
          .getWhenTerminated()
          .toCompletableFuture()
          .get(TERMINATION_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException interrupted) {
      Thread.currentThread().interrupt();
    } catch (ExecutionException | TimeoutException slow) {
      // Stop waiting. The actor system ends anyway when the process exits.
    }
  }

  /**
   * Returns the groups that have a member in the process.
   *
   * @param member as for {@link #open}
   * @param grace how long to wait for a group's other members after the first has answered
   */
  public ProcessGroups groups(String member, Duration grace) {
    Located found = locate(member);
    if (found.groups().all().isEmpty()) {
      throw notFound("the process at " + hostAndPort + " is not a member of any group");
    }
    return new ProcessGroups(system, found.process(), found.groups(), requestTimeout, grace);
  }

  /**
   * Asks the process for the status of each group member that it runs.
   *
   * @param member as for {@link #open}
   */
  public GroupsSummary summary(String member) {
    Located found = locate(member);
    DistantMember process = DistantMember.at(system, found.process());
    List<String> names = found.groups().all();
    List<GroupsSummary.Row> rows = new ArrayList<>();
    for (int from = 0; from < names.size(); from += ProcessGroups.AT_ONCE) {
      names.stream()
          .skip(from)
          .limit(ProcessGroups.AT_ONCE)
          .map(name -> row(process, name))
          .toList()
          .forEach(answer -> await(answer).ifPresent(rows::add));
    }
    return new GroupsSummary(rows);
  }

  /**
   * Fetches one group's row of the summary. The result is empty if the group has been deleted
   * meanwhile.
   */
  private CompletableFuture<Optional<GroupsSummary.Row>> row(DistantMember process, String group) {
    return process
        .status(group, requestTimeout)
        .thenApply(status -> Optional.of(GroupsSummary.Row.of(status)))
        .exceptionallyCompose(failure ->
            failure.getCause() instanceof NoSuchElementException
                ? CompletableFuture.completedFuture(Optional.empty())
                : CompletableFuture.failedFuture(failure))
        .toCompletableFuture();
  }

  /**
   * Asks the process to form groups. See {@link RemoteQuestion.Init}.
   *
   * @param member as for {@link #open}
   */
  public RemoteAnswer.Init init(String member, List<String> groups, Duration timeout) {
    String process = locate(member).process();
    RemoteAnswer answer =
        await(
            RemoteAdmin.of(system)
                .ask(
                    process,
                    new RemoteQuestion.Init(groups, timeout),
                    timeout.plus(TERMINATION_TIMEOUT))
                .exceptionallyCompose(silent ->
                    CompletableFuture.failedFuture(
                        new IOException(
                            groups.isEmpty()
                                ? process + " does not answer raft init"
                                : process
                                    + " has not said whether the groups were formed. Run raft"
                                    + " init again")))
                .toCompletableFuture());
    if (answer instanceof RemoteAnswer.Init init) {
      return init;
    }
    throw notFound(process + " is still starting. Run raft init again");
  }

  /**
   * Fetches a backup set, which has a backup of each of the application's groups.
   *
   * @param member as for {@link #open}
   */
  public BackupDriver.Written backUp(
      String member, BackupDriver.Order order, BackupProgress progress) {
    Located found = locate(member);
    if (found.groups().all().isEmpty()) {
      throw notFound("the process at " + hostAndPort + " is not a member of any group");
    }
    CompletableFuture<BackupDriver.Written> written =
        BackupDriver.write(system, found.process(), order, progress).toCompletableFuture();
    try {
      return await(
          written,
          why ->
              RequestFailedException.refused(
                  "NotWritten", "no set was written to " + order.directory() + ": " + why));
    } finally {
      if (!written.isDone()) {
        // This thread was interrupted. The termination fails the backup, which deletes its set.
        system.terminate();
        written.handle((set, failure) -> true).join();
      }
    }
  }

  /**
   * Calls {@code create} with this connection's actor system and the Artery address of the process,
   * and returns the result.
   *
   * @param member as for {@link #open}
   */
  public <T> T handle(String member, BiFunction<ActorSystem<?>, String, T> create) {
    return create.apply(system, locate(member).process());
  }

  private record Located(String process, RemoteAnswer.Groups groups) {}

  private Located locate(String member) {
    String name = Optional.ofNullable(parts(member).group("system")).orElse(DEFAULT_SYSTEM);
    String process = system.address().protocol() + "://" + name + '@' + hostAndPort;
    Object found = await(first(process));
    if (found instanceof String presented) {
      process = presented;
      found =
          await(
              RemoteAdmin.of(system)
                  .ask(process, new RemoteQuestion.Groups(), requestTimeout)
                  .toCompletableFuture());
    }
    return new Located(process, (RemoteAnswer.Groups) found);
  }

  /**
   * Asks the process for its groups, and completes with them. If the address {@code process} has
   * the wrong actor system name, completes with the correct address instead. Fails if the process
   * does not answer or does not run pekko-raft.
   */
  private CompletableFuture<Object> first(String process) {
    RemoteAdmin questions = RemoteAdmin.of(system);
    CompletableFuture<Object> first = new CompletableFuture<>();
    var unusedAnswer =
        questions
            .ask(process, new RemoteQuestion.Groups(), requestTimeout)
            .whenComplete((groups, failure) -> {
              if (failure == null) {
                first.complete(groups);
              } else {
                first.completeExceptionally(failure);
              }
            });
    CompletableFuture.delayedExecutor(SILENCE.toMillis(), TimeUnit.MILLISECONDS)
        .execute(() -> failIfSecretsDiffer(process, first));
    var unusedName = questions.presented().thenAccept(first::complete);
    var unusedIdentity =
        Patterns.ask(
                Adapter.toClassic(system).actorSelection(process + "/system/" + RemoteAdmin.NAME),
                new Identify(process),
                requestTimeout)
            .thenAccept(answer -> {
              if (answer instanceof ActorIdentity identity && identity.getActorRef().isEmpty()) {
                first.completeExceptionally(
                    notFound(
                        process
                            + " runs no pekko-raft: it has not called PekkoRaft.get(system),"
                            + " or its version is too old for this tool"));
              }
            });
    return first;
  }

  private void failIfSecretsDiffer(String process, CompletableFuture<?> answer) {
    String mismatch =
        answer.isDone() ? "" : SecretProbe.of(system).mismatch(AddressFromURIString.parse(process));
    if (!mismatch.isEmpty()) {
      answer.completeExceptionally(
          notFound(
              "the member at "
                  + hostAndPort
                  + " "
                  + mismatch
                  + ". This command takes a secret from the environment, and TLS settings from"
                  + " --config FILE"));
    }
  }

  private <T> T await(CompletableFuture<T> answer) {
    return await(answer, ArteryConnection::notFound);
  }

  private <T> T await(
      CompletableFuture<T> answer, Function<String, RequestFailedException> refusal) {
    try {
      return answer.get();
    } catch (InterruptedException interrupted) {
      throw RequestFailedException.interrupted();
    } catch (ExecutionException failed) {
      Throwable cause = failed.getCause();
      if (cause instanceof TimeoutException) {
        throw notFound(noAnswerMessage());
      }
      throw refusal.apply(String.valueOf(cause == null ? failed : cause.getMessage()));
    }
  }

  private String noAnswerMessage() {
    return "no member of pekko-raft answers at "
        + hostAndPort
        + ". Check that this is the member's Artery port, and that the member can connect back to"
        + " this machine. Give this command the member's PEKKO_RAFT_SECRET and"
        + " PEKKO_RAFT_PLAIN_TEXT, if it has them. If the member uses key stores or the protocol"
        + " name akka, give its configuration:"
        + " --config FILE. You may also have to give the name of its actor system: --member NAME@"
        + hostAndPort;
  }

  private static RequestFailedException notFound(String detail) {
    return RequestFailedException.refused("NoNode", detail);
  }
}
