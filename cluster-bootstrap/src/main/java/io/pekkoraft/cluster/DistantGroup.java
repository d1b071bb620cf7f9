package io.pekkoraft.cluster;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftClient;
import io.pekkoraft.api.RaftSession;
import io.pekkoraft.api.ReadConsistency;
import io.pekkoraft.api.ReadOutcome;
import io.pekkoraft.client.RemoteClient;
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
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.annotation.ApiMayChange;

/**
 * A group whose members run in other processes, for a process that need not have any. Safe to use
 * from any thread.
 *
 * <p>It finds the leader, follows changes of the members, and asks again within the time of a
 * request. A command takes effect once: it goes by a session that is opened by itself, and another
 * one when that is over. So {@code Indeterminate} means that the time was over first, or that the
 * group had not heard of this client for a minute: the command may have taken effect, once at most,
 * and to propose it again may be a second time.
 *
 * <p>Reads {@code atMost}, {@code notBefore} and {@code local} are answered by all members in turn:
 * a {@code local} one may show less than the one before, unless it is asked {@code notBefore} that
 * one's index.
 */
@ApiMayChange
public final class DistantGroup implements RaftClient, AutoCloseable {
  private static final Duration SESSION = Duration.ofMinutes(1);
  private static final Pattern PROCESS = Pattern.compile("pekko://[^@/:]+@[^@/]+:\\d{1,5}");

  private final RemoteClient client;

  private DistantGroup(RemoteClient client) {
    this.client = client;
  }

  /**
   * A group that has members at some of these addresses. Where the others are is learnt from them,
   * also when all of these are gone one day.
   *
   * @param system of this process; needs remoting, and nothing else of pekko-raft
   * @param group its name
   * @param processes Artery addresses, as {@code pekko://shop@10.0.0.1:2551}; one that answers is
   *     enough
   * @return to be closed when it is no longer needed
   * @throws IllegalArgumentException if there is no address, or one that is none, or if no group
   *     can have that name
   * @throws IllegalStateException if the system's remoting would lose messages; says what to set
   */
  public static DistantGroup at(ActorSystem<?> system, String group, String... processes) {
    RemotingCheck.check(system);
    Set<String> addresses = new TreeSet<>(List.of(processes));
    if (addresses.isEmpty()) {
      throw new IllegalArgumentException("one address is needed at least");
    }
    addresses.forEach(DistantGroup::checkAddress);
    return new DistantGroup(
        new RemoteClient(
            system, group, () -> CompletableFuture.completedFuture(addresses), SESSION));
  }

  private static void checkAddress(String process) {
    if (!PROCESS.matcher(process).matches()) {
      throw new IllegalArgumentException(
          "'" + process + "' is no address of a process, as pekko://shop@10.0.0.1:2551 is one");
    }
  }

  /**
   * A group whose members are where the configuration says, as for a member that joins: at the
   * hosts and ports of {@code pekko-raft.node.members}, or where {@code pekko-raft.addresses} finds
   * them, by Pekko Discovery or in Pekko Cluster.
   *
   * @param system of this process; has the name of the members' actor systems
   * @param group its name
   * @return to be closed when it is no longer needed
   * @throws OperatorException if the configuration is wrong; the message names the key
   */
  public static DistantGroup find(ActorSystem<?> system, String group) {
    NodeConfiguration configuration = NodeConfiguration.of(system.settings().config());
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
      return at(system, group, listed.toArray(new String[0]));
    }
    RemotingCheck.check(system);
    Candidates candidates = ContactPoints.of(system, configuration.addresses(), own.text());
    return new DistantGroup(new RemoteClient(system, group, candidates::look, SESSION));
  }

  /**
   * The same group, for commands that may take effect twice, or whose outcome need not be known:
   * they go without a session, and are not asked again once they may have taken effect.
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

  @Override
  public RaftSession session(Duration timeToLive) {
    return client.session(timeToLive);
  }

  @Override
  public CompletionStage<Outcome> proposeOnce(
      String key, Duration remembered, byte[] command, Duration timeout) {
    return client.proposeOnce(key, remembered, command, timeout);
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
   * Takes no more requests, and ends its session when those that wait have their answers. Does not
   * block.
   */
  @Override
  public void close() {
    client.close();
  }
}
