package io.pekkoraft.testkit.scenario;

import io.pekkoraft.role.NodeSettings;
import io.pekkoraft.testkit.Cluster;
import io.pekkoraft.testkit.RaftTestKit;
import io.pekkoraft.testkit.engine.Simulator;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** The lines before a scenario's first step, which define the members and their initial state. */
final class Setup {
  private static final List<String> SETTINGS =
      List.of(
          "heartbeat-interval",
          "election-timeout",
          "max-append-entries",
          "max-append-bytes",
          "max-inflight-appends",
          "max-command-bytes",
          "max-uncommitted-bytes",
          "retained-log-bytes",
          "snapshot-part-bytes");

  private final ScenarioNames names;
  private final MemberArguments members;
  private final List<String> covers = new ArrayList<>();
  private final List<Consumer<Stage>> preparations = new ArrayList<>();
  private long size = 3;
  private long seed;
  private long seeds;
  private NodeSettings settings = Cluster.SETTINGS;

  Setup(ScenarioNames names, MemberArguments members) {
    this.names = names;
    this.members = members;
    names.members(size);
  }

  /**
   * Returns the ids of the test cases that the scenario says it covers, such as E02. They are
   * listed on its {@code covers} lines.
   */
  List<String> covers() {
    return covers;
  }

  /**
   * Returns the seed of the first run, or 0 if that run has fixed timing instead of random timing.
   */
  long seed() {
    return seed;
  }

  /** Returns the number of additional, randomized runs. */
  long seeds() {
    return seeds;
  }

  /**
   * @param made receives the simulator before the members start
   */
  Stage open(RaftTestKit kit, long withSeed, String replay, Consumer<Simulator> made) {
    Stage stage = new Stage((int) size, settings, withSeed, replay);
    kit.installState(stage.cluster());
    made.accept(stage.simulation());
    preparations.forEach(preparation -> preparation.accept(stage));
    stage.cluster().members().forEach(stage.cluster()::start);
    return stage;
  }

  /**
   * Adds an action to run before the members start. If the action rejects a value, the error names
   * the line of the scenario file.
   */
  private void prepare(Words words, Consumer<Stage> preparation) {
    preparations.add(stage -> {
      try {
        preparation.accept(stage);
      } catch (IllegalArgumentException e) {
        throw words.refused(e);
      }
    });
  }

  /** Parses a line, or returns false if it is not a setup line. */
  boolean read(Words words) {
    switch (words.peek()) {
      case "covers" -> readCovers(words);
      case "nodes" -> readNodes(words);
      case "seed" -> {
        words.skip("seed");
        seed = words.number("a seed");
      }
      case "seeds" -> {
        words.skip("seeds");
        seeds = words.number("the number of seeds");
      }
      case "settings" -> readSettings(words);
      case "timeout" -> readTimeout(words);
      case "without" -> readWithout(words);
      case "liar" -> {
        words.skip("liar");
        String liar = names.use(words, ScenarioNames.Kind.MEMBER);
        prepare(words, stage -> stage.lies(liar));
      }
      case "disk" -> readDisk(words);
      default -> {
        return false;
      }
    }
    return true;
  }

  private void readCovers(Words words) {
    words.skip("covers");
    do {
      covers.add(words.word("a test case id, such as E02 or ET-3"));
    } while (words.skip(","));
  }

  private void readNodes(Words words) {
    words.skip("nodes");
    if (!words.nextIsNumber()
        || Long.parseLong(words.peek()) < 1
        || Long.parseLong(words.peek()) > 9) {
      throw words.error("a number of members from 1 to 9");
    }
    size = words.number("how many members");
    names.members(size);
  }

  private void readTimeout(Words words) {
    words.skip("timeout");
    String member = names.use(words, ScenarioNames.Kind.MEMBER);
    List<Duration> each = new ArrayList<>();
    do {
      each.add(words.duration());
    } while (words.nextIsDuration());
    prepare(words, stage -> stage.timeouts(member, each));
  }

  private void readWithout(Words words) {
    words.skip("without");
    if (words.skip("pre-vote")) {
      prepare(words, Stage::withoutPreVote);
    } else if (words.skip("hold-off")) {
      prepare(words, Stage::withoutStickiness);
    } else {
      throw words.error("'pre-vote' or 'hold-off'");
    }
  }

  private void readDisk(Words words) {
    words.expect("disk", "of");
    String member = members.isNext(words) ? names.use(words, ScenarioNames.Kind.MEMBER) : "";
    if (words.skip("term")) {
      long term = words.number("a term");
      String vote = words.skip("vote") ? names.use(words, ScenarioNames.Kind.MEMBER) : null;
      prepare(words, stage -> stage.cluster().writeTerm(member, term, vote));
    } else if (words.skip("log")) {
      List<Long> terms = new ArrayList<>();
      while (words.nextIsNumber()) {
        terms.add(words.number("the term of an entry"));
      }
      prepare(words, stage -> terms.forEach(term -> stage.cluster().writeLog(member, term)));
    } else {
      throw words.error(member.isEmpty() ? "the name of a member" : "'term' or 'log'");
    }
  }

  private void readSettings(Words words) {
    words.skip("settings");
    do {
      if (!SETTINGS.contains(words.peek())) {
        throw words.error("a setting, one of " + SETTINGS);
      }
      String name = words.word("a setting");
      switch (name) {
        case "heartbeat-interval" ->
            settings = settings.with(words.duration(), settings.electionTimeout());
        case "election-timeout" ->
            settings = settings.with(settings.heartbeatInterval(), words.duration());
        default -> settings = changed(name, words.number("a number"));
      }
    } while (words.skip(","));
  }

  private NodeSettings changed(String name, long value) {
    NodeSettings s = settings;
    return new NodeSettings(
        s.heartbeatInterval(),
        s.electionTimeout(),
        s.driftBound(),
        name.equals("max-append-entries") ? (int) value : s.maxAppendEntries(),
        name.equals("max-append-bytes") ? (int) value : s.maxAppendBytes(),
        name.equals("max-inflight-appends") ? (int) value : s.maxInflightAppends(),
        name.equals("max-command-bytes") ? (int) value : s.maxCommandBytes(),
        name.equals("max-uncommitted-bytes") ? value : s.maxUncommittedBytes(),
        name.equals("retained-log-bytes") ? value : s.retainedLogBytes(),
        name.equals("snapshot-part-bytes") ? (int) value : s.snapshotPartBytes());
  }
}
