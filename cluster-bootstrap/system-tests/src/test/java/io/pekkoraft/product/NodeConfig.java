package io.pekkoraft.product;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Collectors;

/** The configuration that a node starts with. */
final class NodeConfig {
  private static final Config COMMON =
      ConfigFactory.parseString(
          """
          include classpath("pekko-raft-application.conf")
          pekko {
            log-dead-letters = off
            log-dead-letters-during-shutdown = off
            coordinated-shutdown.default-phase-timeout = 1 s
          }
          pekko-raft {
            heartbeat-interval = 100 ms
            persistence.journal {
              segment-size = 32 KiB
              rewrite-segments = 2
              rewrite-below = 0.5
              free-space-reserve = 0
            }
          }
          """);

  private final Run run;

  /**
   * The parsed configurations, by their text. They are reused, because the simulator caches
   * prepared configurations by object identity.
   */
  private final Map<String, Config> parsed = new HashMap<>();

  NodeConfig(Run run) {
    this.run = run;
  }

  Config of(Node node) {
    return parsed.computeIfAbsent(
        Chain.CONFIG
            + Reminders.CONFIG
            + ofJournal(run.mix)
            + "pekko-raft {\n"
            + ofMix(run.mix)
            + ofNode(node)
            + "}",
        text -> ConfigFactory.parseString(text).withFallback(COMMON));
  }

  private static String ofJournal(Mix mix) {
    if (!mix.has(Mix.Feature.JOURNAL)) {
      return "";
    }
    return """
    pekko.persistence.journal.plugin = pekko-raft.journal.events
    pekko.persistence.snapshot-store.plugin = pekko-raft.journal.snapshots
    pekko.persistence.state.plugin = pekko-raft.journal.state
    pekko-raft.journal { enabled = on, partitions = %d, query.page-size = 8 }
    pekko-raft.request-timeout = %d ms
    """
        .formatted(mix.partitions().size(), EntityWorkload.requestTimeout(mix).toMillis());
  }

  private String ofMix(Mix mix) {
    StringBuilder text = new StringBuilder();
    text.append("node.auto-init = %b\n".formatted(!mix.has(Mix.Feature.EXPLICIT_FORMING)));
    if (mix.hasAutopilot()) {
      text.append("autopilot.replace-after = 5 s\n");
    }
    if (mix.groups.contains(Group.COORDINATION)) {
      text.append("coordination.start = at-once\n");
    }
    if (mix.workloads.contains(DowningWorkload.KIND)) {
      text.append(DowningWorkload.CONFIG);
    }
    if (mix.hasPlacement()) {
      text.append("journal.replicas = 3\n");
    }
    if (mix.has(Mix.Feature.SLEEP)) {
      if (!mix.sleepsAutomatically()) {
        text.append("sleep.after = %d ms\n".formatted(mix.stream("sleep").nextInt(1, 600)));
      }
      text.append("sleep.clients = %b\n".formatted(mix.stream("sleeping clients").nextInt(3) > 0));
    }
    if (mix.has(Mix.Feature.SPREADING)) {
      text.append("spread-leaders { enabled = on, steady-for = 1 s }\n");
      // InterruptedDeletionOperation leaves this group behind. It is excluded from spreading,
      // because the check in EvenLeaders does not count it.
      text.append("spread-leaders.except = [%s]\n".formatted(InterruptedDeletionOperation.SIMILAR));
    }
    if (mix.has(Mix.Feature.FREQUENT_SNAPSHOTS)) {
      text.append("snapshots.every-entries = 60\n");
    }
    if (mix.has(Mix.Feature.SCHEDULED_BACKUPS)) {
      text.append(
          "backup { every = 3 s, keep = 2, directory = \"%s\" }\n".formatted(run.files.schedule));
    }
    return text.toString();
  }

  private String ofNode(Node node) {
    String members = node.listed.stream().map(NodeConfig::entry).collect(Collectors.joining(", "));
    if (node.kind == Node.Kind.CLIENT) {
      String shared =
          "node { id = %s, data-dir = /data, join = true, unlisted = client }\n".formatted(node);
      return "node.members = [%s]\n".formatted(members)
          + (run.mix.stream("shared configuration").nextBoolean() ? shared : "");
    }
    return "total-retained-log-bytes = %s\n".formatted(node.totalLogBytes)
        + "idempotency-table-bytes = %d\n".formatted(OnceWorkload.tableBytes(node))
        + "node { id = %s, data-dir = /data, members = [%s], join = %b, learner = %b, witness = %b }\n"
            .formatted(
                node,
                members,
                node.joins || allJoin(run.mix),
                node.kind == Node.Kind.LEARNER,
                node.joins && node.kind == Node.Kind.WITNESS);
  }

  private static boolean allJoin(Mix mix) {
    return mix.has(Mix.Feature.EXPLICIT_FORMING) && mix.stream("all join").nextInt(3) == 0;
  }

  private static String entry(Node node) {
    return "{ id = %s, host = \"%s\", port = 2551, witness = %b }"
        .formatted(node, node.machine.name(), node.kind == Node.Kind.WITNESS);
  }
}
