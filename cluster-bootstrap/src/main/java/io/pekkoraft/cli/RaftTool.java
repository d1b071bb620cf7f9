package io.pekkoraft.cli;

import com.typesafe.config.Config;
import io.pekkoraft.cluster.OperatorException;
import io.pekkoraft.persistence.snapshot.SnapshotDamagedException;
import io.pekkoraft.server.members.Reply;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Shows and changes the members of a group that runs: {@code bin/raft}. Speaks to nodes over HTTP,
 * or to members in any application as one process of it.
 */
public final class RaftTool {
  static final int REFUSED = 1;
  private static final int WRONG_USE = 2;
  private static final String USUAL_WAIT = "60";
  private static final String LOG_LEVEL = "PEKKO_RAFT_LOG_LEVEL";
  private static final String INCIDENT = "incident";

  /** How many each command takes. */
  private static final Map<String, Integer> NAMES =
      Map.of(
          "members",
          0,
          "status",
          0,
          "why",
          1,
          INCIDENT,
          Integer.MAX_VALUE,
          "add",
          1,
          "remove",
          1,
          "replace",
          2,
          "transfer",
          1,
          "snapshot",
          0,
          "backup",
          1);

  /** Commands that do without a name. */
  private static final Set<String> UNNAMED = Set.of("why", INCIDENT, "transfer");

  /** Options that have a value, with it. */
  private static final Set<String> VALUED =
      Set.of("--data", "--node", "--member", "--group", "--config", "--wait");

  private static final String LEARNER = "--learner";
  private static final String STALE = "--stale";

  private final Console console;
  private final HttpAccess access;
  private final Arguments arguments;
  private final long endNanos;

  private RaftTool(Console console, HttpAccess access, String... words) {
    this.console = console;
    this.access = access;
    this.arguments = Arguments.read(VALUED, Set.of(LEARNER, STALE), words);
    check(arguments);
    int seconds = seconds(arguments.options().getOrDefault("--wait", USUAL_WAIT));
    this.endNanos = System.nanoTime() + Duration.ofSeconds(seconds).toNanos();
  }

  /** What a tool has to say it says itself. */
  static void logNothing() {
    if (System.getenv(LOG_LEVEL) == null) {
      System.setProperty(LOG_LEVEL, "OFF");
    }
    System.setProperty("logback.configurationFile", "pekko-raft-node-logback.xml");
  }

  public static void main(String[] arguments) {
    logNothing();
    System.exit(run(System.out, arguments));
  }

  /** Returns the exit code. */
  public static int run(OutputStream out, String... arguments) {
    return run(System.getenv(), out, arguments);
  }

  /** The same in another environment. */
  public static int run(Map<String, String> variables, OutputStream out, String... arguments) {
    Console console = new Console(out);
    try {
      return new RaftTool(console, new HttpAccess(variables), arguments).connect();
    } catch (DistantNodes.NotFoundException nobody) {
      console.say("not done: " + nobody.getMessage());
      return REFUSED;
    } catch (IOException | IllegalArgumentException | OperatorException wrong) {
      console.say("raft: " + wrong.getMessage());
      return WRONG_USE;
    } catch (InterruptedException interrupted) {
      return REFUSED;
    }
  }

  private static void check(Arguments arguments) {
    List<String> words = arguments.words();
    if (words.isEmpty()) {
      throw new IllegalArgumentException(
          "say what to do: members, status, why, incident, add, remove, replace, transfer,"
              + " snapshot, backup, restore or recover; see --help");
    }
    String command = words.get(0);
    Integer most = NAMES.get(command);
    if (most == null) {
      throw new IllegalArgumentException("unknown command " + command + "; see raft --help");
    }
    int names = words.size() - 1;
    if (names > most || (names < most && !UNNAMED.contains(command))) {
      throw new IllegalArgumentException(
          "%s takes %s; see raft --help"
              .formatted(command, most == 1 ? "a name" : most + " names"));
    }
    if (arguments.has(STALE) && !command.equals("backup")) {
      throw new IllegalArgumentException(STALE + " goes with backup");
    }
    if (!arguments.has("--member") && (arguments.has("--group") || arguments.has("--config"))) {
      throw new IllegalArgumentException("--group and --config go with --member HOST:PORT");
    }
  }

  private static int seconds(String value) {
    try {
      return Integer.parseInt(value);
    } catch (NumberFormatException wrong) {
      throw new IllegalArgumentException("--wait takes a number of seconds, not " + value, wrong);
    }
  }

  private int connect() throws IOException, InterruptedException {
    List<String> words = arguments.words();
    if (words.get(0).equals(INCIDENT) && words.size() > 1) {
      return draw(IncidentFiles.directory(), words.stream().skip(1).map(Path::of).toList());
    }
    String member = arguments.value("--member");
    String node = arguments.value("--node");
    if (!member.isEmpty()) {
      String file = arguments.value("--config");
      Duration left = Duration.ofNanos(Math.max(1, endNanos - System.nanoTime()));
      try (DistantNodes nodes =
          DistantNodes.open(member, file.isEmpty() ? null : Path.of(file), left)) {
        return run(new AskedGroup(nodes.find(member, arguments.value("--group")), false));
      }
    }
    if (!node.isEmpty()) {
      return run(AskedGroup.at(node, access));
    }
    String data = arguments.options().getOrDefault("--data", Commands.DEFAULT_DATA.toString());
    return run(
        new AskedGroup(ClusterFile.read(Path.of(data).resolve(ClusterFile.NAME), access), false));
  }

  private int run(AskedGroup group) throws IOException, InterruptedException {
    List<String> words = arguments.words();
    String name = words.size() > 1 ? words.get(1) : "";
    boolean learner = arguments.has(LEARNER);
    GroupReport report = new GroupReport(console, group);
    MemberChanges changes = new MemberChanges(console, group, endNanos);
    return switch (words.get(0)) {
      case "members" -> report.members();
      case "status" -> report.status();
      case "why" -> report.why(name);
      case INCIDENT -> incident(group);
      case "add" -> changes.add(name, learner);
      case "remove" -> changes.remove(name);
      case "replace" -> changes.replace(name, words.get(2), learner);
      case "snapshot" -> snapshot(group);
      case "backup" -> backup(group, Path.of(name));
      default -> changes.transfer(name);
    };
  }

  /** Done if each member that keeps a state has written one. */
  private int snapshot(AskedGroup group) {
    Statuses statuses = Statuses.ask(group.listed());
    boolean any = false;
    boolean all = true;
    for (Map.Entry<String, ? extends GroupNode> one : group.listed().entrySet()) {
      String id = one.getKey();
      Optional<Reply> answer = one.getValue().snapshot();
      boolean done = answer.map(Reply::isDone).orElse(false);
      any |= done;
      all &=
          done
              || statuses.isNoMember(id)
              || statuses.of(id).filter(NodeStatus::witness).isPresent();
      console.say(
          (id.isEmpty() ? "it" : id)
              + "  "
              + answer
                  .map(
                      reply ->
                          reply.isDone()
                              ? "has a snapshot up to entry "
                                  + AskedGroup.shown(reply).getLong("index")
                              : reply.detail())
                  .orElseGet(
                      () -> AskedGroup.advised(statuses.silence(id), List.of(one.getValue()))));
    }
    return any && all ? 0 : REFUSED;
  }

  /** Asks the leader first, or for a stale backup the member that has applied the most. */
  private int backup(AskedGroup group, Path file) {
    if (Files.exists(file)) {
      throw new IllegalArgumentException(file + " exists already");
    }
    Path directory = file.toAbsolutePath().getParent();
    if (directory != null && !Files.isDirectory(directory)) {
      throw new IllegalArgumentException("there is no directory " + directory);
    }
    boolean stale = arguments.has(STALE);
    List<GroupNode> nodes = stale ? fullestFirst(group) : group.leaderFirst();
    Set<String> reasons = new LinkedHashSet<>();
    for (GroupNode node : nodes) {
      Optional<Reply> answer;
      try {
        answer = node.backup(file, stale);
      } catch (Download.BrokenOffException | SnapshotDamagedException failed) {
        reasons.add(named(node) + "the backup broke off: " + failed.getMessage());
        continue;
      } catch (IOException failed) {
        console.say("not done: " + file + " cannot be written: " + failed.getMessage());
        return REFUSED;
      }
      if (answer.isPresent() && answer.get().isDone()) {
        Config done = AskedGroup.shown(answer.get());
        console.say(
            "%s has all up to entry %d, %d bytes"
                .formatted(file, done.getLong("index"), done.getLong("bytes")));
        if (stale) {
          console.say("It is possibly stale: no majority has confirmed that it holds all writes.");
        } else if (node.status().filter(NodeStatus::leads).isEmpty()) {
          console.say(
              "It is of a member that does not lead. If that runs an older build, later writes may"
                  + " be missing.");
        }
        return 0;
      }
      answer.ifPresent(refusal -> reasons.add(named(node) + refusal.detail()));
    }
    console.say("not done: " + (reasons.isEmpty() ? group.noAnswer() : String.join("; ", reasons)));
    return REFUSED;
  }

  private static List<GroupNode> fullestFirst(AskedGroup group) {
    Statuses statuses = Statuses.ask(group.listed());
    Comparator<String> byApplied =
        Comparator.comparing(id -> statuses.of(id).map(NodeStatus::appliedIndex).orElse(0L));
    return group.listed().entrySet().stream()
        .sorted(Map.Entry.comparingByKey(byApplied.reversed()))
        .<GroupNode>map(Map.Entry::getValue)
        .toList();
  }

  private static String named(GroupNode node) {
    return node.status().map(status -> "at " + status.node() + ", ").orElse("");
  }

  private int incident(AskedGroup group) throws IOException {
    if (arguments.has("--member")) {
      throw new IllegalArgumentException(
          "records are asked for over HTTP; an application writes RaftGroup.record() into files,"
              + " and raft incident FILE... draws them");
    }
    Map<String, GroupNode> nodes =
        new TreeMap<>(group.members().map(group::nodesOf).orElse(Map.of()));
    if (nodes.isEmpty()) {
      nodes.putAll(group.listed());
    }
    Path directory = IncidentFiles.directory();
    Map<String, Path> records = IncidentFiles.gather(nodes, directory);
    nodes.forEach(
        (id, node) -> {
          if (!records.containsKey(id)) {
            console.say(
                (id.isEmpty() ? "it" : id)
                    + " gives no record: "
                    + (node.advice().isEmpty()
                        ? "it is down, or wants a token or a certificate; see raft --help"
                        : node.advice()));
          }
        });
    return records.isEmpty() ? REFUSED : draw(directory, List.copyOf(records.values()));
  }

  private int draw(Path directory, List<Path> records) {
    return IncidentFiles.draw(console, directory.resolve("incident.html"), records) ? 0 : REFUSED;
  }
}
