package io.pekkoraft.cluster;

import com.typesafe.config.Config;
import io.pekkoraft.api.Explanation;
import io.pekkoraft.api.RaftHealth;
import io.pekkoraft.cluster.config.NodeConfiguration;
import io.pekkoraft.log.NodeId;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.DoubleSupplier;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.apache.pekko.annotation.InternalApi;

/**
 * A feature, such as the replicated journal, that is shipped in another jar and runs {@link
 * SystemGroup}s in this process. That jar's {@code reference.conf} names a {@link Provider} below
 * {@code pekko-raft.system-services}. Implementations are safe to use from any thread.
 */
@InternalApi
public interface SystemService {

  /**
   * Creates a service. A provider has no state, and needs a public constructor without parameters.
   */
  interface Provider {
    /** An enabled service starts with the actor system. */
    boolean isEnabled(Config config);

    /**
     * Validates the settings before the data directory is opened. Returns a factory for the
     * service, which is called once the directory is open.
     *
     * @throws OperatorException naming the key that is wrong, or the library that is missing
     */
    Function<ServiceContext, SystemService> configure(
        Config config, NodeConfiguration node, ClassLoader loader);
  }

  /** Registers the meters of a service, so that the service needs no metrics library. */
  interface Meters {
    void bytes(String name, String description, Map<String, String> tags, DoubleSupplier value);

    void seconds(String name, String description, Map<String, String> tags, DoubleSupplier value);

    void counter(String name, String description, Map<String, String> tags, LongSupplier count);
  }

  List<SystemGroup> systemGroups();

  /** Called once, after the groups that start with the extension have started. */
  void start();

  /**
   * @throws OperatorException if the service reserves this group name, even if the current settings
   *     do not use it
   */
  void requireUnreserved(String group);

  /** Returns the health of the service itself, without the health of the members of its groups. */
  CompletionStage<RaftHealth> health();

  /**
   * Returns the reason why this process's requests to the service fail, or an empty string if no
   * failure is known.
   */
  String obstacle();

  /**
   * Calls {@code removal} to remove a node from this process's groups, unless the service still
   * needs the node.
   *
   * @param removal removes the node, given the remaining timeout
   */
  CompletionStage<MembershipReport> guardRemoval(
      NodeId id, Duration timeout, Function<Duration, CompletionStage<MembershipReport>> removal);

  /** Returns the groups that this process depends on, whether or not it hosts a member of them. */
  List<String> usedGroups();

  /**
   * Returns a function that asks the remote members of one of the {@link #usedGroups} to explain
   * that group's status. The result is empty if this process has a member of the group.
   */
  Optional<Supplier<CompletionStage<Explanation>>> remoteExplanation(String group);

  /** Registers the meters that are specific to this service. */
  void addMeters(Meters meters);
}
