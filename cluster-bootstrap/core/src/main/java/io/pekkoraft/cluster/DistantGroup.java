package io.pekkoraft.cluster;

import io.pekkoraft.annotation.StableApi;
import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftClient;
import io.pekkoraft.api.RaftSession;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.api.ReadOutcome;
import io.pekkoraft.client.KnownEpochs;
import io.pekkoraft.client.RemoteClient;
import io.pekkoraft.client.WeakReads;
import io.pekkoraft.cluster.address.Candidates;
import io.pekkoraft.cluster.config.AddressSettings;
import io.pekkoraft.cluster.config.ContactPoints;
import io.pekkoraft.cluster.config.NodeConfiguration;
import io.pekkoraft.cluster.config.OwnAddress;
import io.pekkoraft.transport.RemotingCheck;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.regex.Pattern;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.annotation.InternalApi;

/**
 * A client of a group whose members run in other processes. This process does not need a member of
 * its own. The client finds the leader, follows membership changes, and retries each request until
 * its timeout. It is thread-safe.
 *
 * <pre>{@code
 * DistantGroup counter = DistantGroup.at(system, "counter", "pekko://shop@10.0.0.1:2551");
 * counter.propose(command, Duration.ofSeconds(5)).thenAccept(System.out::println);
 * counter.close(); // the command above is still answered
 * }</pre>
 *
 * <p>A command takes effect at most once, because the client sends it through a session. The client
 * opens that session automatically, and opens another when it ends. The outcome is {@code
 * Indeterminate} only if the timeout passed or the session ended. A session ends, for example, when
 * the group has not heard from this client for a minute. An indeterminate command may have taken
 * effect, and proposing it again may apply it a second time.
 *
 * <p>Reads with {@code atMost}, {@code notBefore} and {@code local} consistency go to all members
 * in turn. A {@code local} read may therefore see an older state than the previous read. To prevent
 * that, use {@code notBefore} with the index of the previous read.
 */
@StableApi
public final class DistantGroup implements RaftClient, AutoCloseable {
  private static final Duration SESSION = Duration.ofMinutes(1);
  private static final Pattern PROCESS =
      Pattern.compile("(?:pekko|akka)://[^@/:]+@[^@/]+:\\d{1,5}");

  private final RemoteClient client;

  private DistantGroup(RemoteClient client) {
    this.client = client;
  }

  /**
   * Creates a client from the addresses of some of the group's members. The client learns the other
   * addresses from them, so it keeps working if all the given members are later replaced.
   *
   * @param system the actor system of this process. It needs Pekko remoting, but no pekko-raft
   *     settings
   * @param group the name of the group
   * @param processes Artery addresses, such as {@code pekko://shop@10.0.0.1:2551}. It is enough
   *     that one of them answers
   * @return the client, which the caller must close
   * @throws IllegalArgumentException if no address is given, if an address is malformed, or if the
   *     group name is not valid
   * @throws IllegalStateException if the system's remoting settings would lose messages; the
   *     message says what to set
   */
  public static DistantGroup at(ActorSystem<?> system, String group, String... processes) {
    return over(system, group, listed(system, List.of(processes)));
  }

  private static DistantGroup over(ActorSystem<?> system, String group, Candidates candidates) {
    return new DistantGroup(
        connect(system, group, candidates, WeakReads.IN_TURN, KnownEpochs.ofAnyFormation()));
  }

  static RemoteClient connect(
      ActorSystem<?> system,
      String group,
      Candidates candidates,
      WeakReads weakReads,
      KnownEpochs epochs) {
    return new RemoteClient(system, group, candidates::look, SESSION, weakReads, epochs);
  }

  private static Candidates listed(ActorSystem<?> system, Collection<String> processes) {
    RemotingCheck.check(system);
    Set<String> addresses = new TreeSet<>(processes);
    if (addresses.isEmpty()) {
      throw new IllegalArgumentException("give the address of at least one member");
    }
    addresses.forEach(DistantGroup::checkAddress);
    return () -> CompletableFuture.completedFuture(addresses);
  }

  private static void checkAddress(String process) {
    if (!PROCESS.matcher(process).matches()) {
      throw new IllegalArgumentException(
          "'"
              + process
              + "' is not the address of an actor system, such as pekko://shop@10.0.0.1:2551");
    }
  }

  /**
   * Creates a client that uses the configuration to find the members, as a joining member does. It
   * uses the hosts and ports in {@code pekko-raft.node.members}, or Pekko Discovery or Pekko
   * Cluster if {@code pekko-raft.addresses} says so.
   *
   * @param system the actor system of this process, which must have the same name as the members'
   *     actor systems
   * @param group the name of the group
   * @return the client, which the caller must close
   * @throws OperatorException if the configuration is wrong; the message names the setting
   */
  public static DistantGroup find(ActorSystem<?> system, String group) {
    return over(system, group, configured(system, group));
  }

  static Candidates configured(ActorSystem<?> system, String group) {
    NodeConfiguration configuration = ClientConfiguration.of(system);
    OwnAddress own = OwnAddress.of(system);
    if (configuration.addresses().from() == AddressSettings.From.CONFIGURATION) {
      Collection<String> listed = own.known(configuration, null).values();
      if (listed.isEmpty()) {
        throw OperatorException.configuration(
            "pekko-raft.node.members is empty, and pekko-raft.addresses.from is 'configuration':"
                + " the members of '"
                + group
                + "' cannot be found.");
      }
      return listed(system, listed);
    }
    RemotingCheck.check(system);
    return ContactPoints.of(system, configuration.addresses(), own.text());
  }

  /**
   * Returns a client of the same group that sends commands without a session. It does not retry a
   * command that may already have taken effect. Use it for commands that are safe to apply twice,
   * or whose outcome you do not need to know.
   */
  public RaftClient withoutSession() {
    return client.withoutSession();
  }

  @Override
  public CompletionStage<Outcome> propose(byte[] command, Duration timeout) {
    return client.propose(command, timeout);
  }

  @Override
  public CompletionStage<ReadOutcome> read(
      byte[] query, ReadConsistency consistency, Duration timeout) {
    return client.read(query, consistency, timeout);
  }

  @InternalApi
  @Override
  public CompletionStage<ReadOutcome> readShared(
      byte[] query, ReadConsistency consistency, Duration timeout) {
    return client.readShared(query, consistency, timeout);
  }

  @Override
  public RaftSession session(Duration timeToLive) {
    return client.session(timeToLive);
  }

  @Override
  public CompletionStage<Outcome> proposeOnce(
      String key, Duration remembered, byte[] command, Duration timeout) {
    return client.proposeOnce(key, remembered, command, timeout);
  }

  @InternalApi
  @Override
  public boolean isSuccessor() {
    return client.isSuccessor();
  }

  @Override
  public long epoch() {
    return client.epoch();
  }

  @Override
  public RaftClient inEpoch(long epoch) {
    return client.inEpoch(epoch);
  }

  /**
   * Refuses new requests, and ends the client's session once the pending requests are answered.
   * First close any sessions that you opened with {@link #session}. Otherwise they answer new
   * commands with {@code NoLeader} and eventually expire. This method does not block.
   */
  @Override
  public void close() {
    client.close();
  }

  @Override
  public CompletionStage<Done> whenReady(Duration timeout) {
    return client.whenReady(timeout);
  }
}
