package io.pekkoraft.failover;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.pekkoraft.singleton.RaftClusterSingleton;
import java.util.Arrays;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.actor.BootstrapSetup;
import org.apache.pekko.actor.setup.ActorSystemSetup;
import org.apache.pekko.actor.typed.ActorSystem;

/** The singleton implementations and settings that are compared. */
public enum Variant {
  RAFT("RaftSingleton, defaults", ""),
  /** A Cluster with the Split Brain Resolver, whose calls of {@code init} are redirected. */
  RAFT_SETUP("RaftClusterSingleton.setup()", ""),
  PEKKO("Cluster Singleton, defaults", ""),
  /** Pekko's singleton under the downing of pekko-raft. */
  PEKKO_DOWNING(
      "Cluster Singleton, our downing", "include required(classpath(\"pekko-raft-cluster.conf\"))"),
  PEKKO_TUNED(
      "Cluster Singleton, tuned",
      """
      pekko.cluster.split-brain-resolver.stable-after = 5 s
      """),
  /** Uses far shorter timeouts than Pekko recommends, so that a frozen node is soon replaced. */
  PEKKO_HASTY(
      "Cluster Singleton, hasty",
      """
      pekko.cluster.failure-detector { heartbeat-interval = 200 ms, acceptable-heartbeat-pause = 500 ms }
      pekko.cluster.split-brain-resolver.stable-after = 500 ms
      """);

  private final String label;
  private final String settings;

  Variant(String label, String settings) {
    this.label = label;
    this.settings = settings;
  }

  /** Returns the variant with this command-line name, such as {@code pekko-tuned}. */
  public static Variant of(String id) {
    return Arrays.stream(values())
        .filter(variant -> variant.id().equals(id))
        .findFirst()
        .orElseThrow(() ->
            new IllegalArgumentException(
                "no variant "
                    + id
                    + "; there are "
                    + Arrays.stream(values()).map(Variant::id).toList()));
  }

  public String id() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  public boolean isRaft() {
    return name().startsWith("RAFT");
  }

  /** True if the nodes are the members of a Raft group. */
  public boolean hasGroup() {
    return isRaft() || this == PEKKO_DOWNING;
  }

  public String label() {
    return label;
  }

  /** Describes the non-default settings other than addresses. */
  public String settings() {
    String own = settings.strip().replace("\n", "; ");
    String common = this == RAFT || this == PEKKO_DOWNING ? "" : PekkoHosting.SETTINGS;
    return Stream.of(common, own, "otherwise defaults")
        .filter(text -> !text.isEmpty())
        .collect(Collectors.joining("; "))
        .replaceFirst("^otherwise defaults$", "all defaults");
  }

  Config configuration(NodeArguments node) {
    return ConfigFactory.parseString(settings)
        .withFallback(this == RAFT ? ConfigFactory.empty() : PekkoHosting.configuration(node))
        .withFallback(hasGroup() ? RaftHosting.configuration(node) : ConfigFactory.empty());
  }

  ActorSystemSetup setup(Config config) {
    ActorSystemSetup setup = ActorSystemSetup.create(BootstrapSetup.create(config));
    return this == RAFT_SETUP ? setup.and(RaftClusterSingleton.setup()) : setup;
  }

  Hosting start(ActorSystem<?> system, NodeArguments node, Instance.Factory instances) {
    if (this == RAFT) {
      return RaftHosting.start(system, instances);
    }
    Hosting cluster = PekkoHosting.start(system, node, instances);
    return hasGroup() ? RaftHosting.beside(system, cluster) : cluster;
  }
}
