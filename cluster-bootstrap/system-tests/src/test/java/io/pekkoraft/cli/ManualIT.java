package io.pekkoraft.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.cli.command.Subcommand;
import io.pekkoraft.testing.Page;
import io.pekkoraft.testing.RunningProgram;
import io.pekkoraft.testing.Waiting;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the manual's commands and checks their results. */
@Tag("extended")
class ManualIT {
  private static final String MEMBERS = "docs/operations/members.md";
  private static final String BACKUP = "docs/operations/backup.md";
  private static final String TROUBLE = "docs/operations/troubleshoot.md";
  private static final int WRONG_USE = 2;
  private static final int REFUSED = 3;
  private static final String SERVER = "The server";

  @TempDir Path directory;

  private static void kill(RunningProgram cluster, String node) {
    Matcher line = Pattern.compile("(?m)^  " + node + "  pid (\\d+) ").matcher(cluster.output());
    assertThat(line.find()).as(cluster.output()).isTrue();
    ProcessHandle process = ProcessHandle.of(Long.parseLong(line.group(1))).orElseThrow();
    process.destroyForcibly();
    process.onExit().join();
  }

  @Test
  void the_quick_start_of_the_readme_works_and_the_log_tool_reads_its_data() throws Exception {
    try (Manual manual = new Manual("README.md", directory)) {
      String tryIt = "Try it";
      RunningProgram cluster = manual.begin(tryIt, "bin/run-cluster");
      cluster.awaitOutput("==> leader: ");
      manual.substitute("mvn ", "true "); // The project is already built.
      manual.type(tryIt, "mvn -B -ntp verify");
      String watch = "Watch a failover";
      manual.substitute("curl ", "curl -s --retry 20 "); // A busy machine can cause elections.
      manual.type(watch, "curl -X PUT --data-binary hello http://127.0.0.1:8081/kv/greeting");
      assertThat(manual.type(watch, "curl http://127.0.0.1:8082/kv/greeting")).endsWith("hello");
      assertThat(manual.type(watch, "bin/load")).contains("are on each of the 3 nodes");

      Matcher leader = Pattern.compile("==> leader: (\\w) \\(pid (\\d+)").matcher(cluster.output());
      assertThat(leader.find()).isTrue();
      manual.substitute("<pid of the leader>", leader.group(2));
      manual.substitute("<its name>", leader.group(1));
      manual.type(watch, "kill -9 <pid of the leader>");
      RunningProgram again = manual.begin(watch, "bin/run-node <its name>");
      again.awaitOutput(" leads term ");
      RunningProgram d = manual.begin(watch, "bin/run-node d --join");
      assertThat(manual.type("bin/raft add d")).endsWith("d votes");
      assertThat(manual.remainingCommands()).as("untested commands").isEmpty();
      end(d);
      end(again);
      end(cluster);

      manual.addPage("docs/storage.md");
      for (String command : List.of("verify", "dump", "stats", "repair --torn-tail")) {
        manual.type("The storage tool", "bin/log-tool " + command + " data/a");
      }
      assertThat(manual.remainingCommands()).as("untested commands").containsOnlyKeys("PostgreSQL");
    }
  }

  @Test
  void the_command_line_examples_print_the_output_shown_in_their_comments() throws Exception {
    Page page = Page.of("docs/cli.md");
    try (Manual manual = new Manual(page.name(), directory)) {
      manual.begin("bin/run-cluster --nodes 1").awaitOutput("==> leader: ");
      for (String line : String.join("", page.blocks("")).lines().toList()) {
        String[] commandAndOutput = line.split(" +# ", 2);
        assertThat(manual.type(commandAndOutput[0]))
            .contains(commandAndOutput.length == 1 ? "OK" : commandAndOutput[1]);
      }
    }
  }

  @Test
  void the_documented_secure_setup_requires_a_token_or_a_certificate() throws Exception {
    Page secure = Page.of("docs/operations/secure.md");
    Page node = Page.of("docs/node.md");
    try (Manual manual = new Manual(secure.name(), directory)) {
      manual.substitute("10.0.0.1", "127.0.0.1");
      String passwords = "export KEY_STORE_PASSWORD=secret TRUST_STORE_PASSWORD=another\n";
      manual.type(passwords + secure.blocks("").get(0));
      manual.type(
          "echo 0123456789abcdef0123456789abcdef > raft-token && cp authority.crt clients.crt");
      Files.writeString(
          directory.resolve("FILE"),
          (node.blocks("hocon").get(0)
                  + "pekko-raft.node.join = true\n" // so that it waits for init on loopback too
                  + String.join("", secure.blocks("hocon")))
              .replaceAll(".*id = [bc],.*", "")
              .replaceAll("/(etc/shop|etc/raft|run/secrets|var/lib)/", "")
              .replace("10.0.0.1", "127.0.0.1")
              .replace(
                  "2551, http-port = 8080", manual.port() + ", http-port = " + manual.httpPort()));
      RunningProgram a = manual.begin(passwords + node.blocks("").get(0));
      a.awaitOutput("raft init --member");
      manual.type(
          passwords + "bin/raft init --yes --config FILE --member 127.0.0.1:" + manual.port());
      a.awaitOutput("a leads term ");
      a.awaitOutput("HTTP at");

      String curl =
          "curl -s -w '%{http_code}' --cacert authority.crt https://127.0.0.1:8081/kv/key";
      String put = curl + " -X PUT -d value";
      assertThat(manual.type(put)).endsWith("401");
      assertThat(manual.type(put + " -H \"Authorization: Bearer $(cat raft-token)\""))
          .isEqualTo("204");
      assertThat(manual.type(put + " --cert node.crt --key node.key")).isEqualTo("204");
      assertThat(manual.type(curl)).endsWith("401");
      assertThat(manual.type(curl + " --cert node.crt --key node.key")).isEqualTo("value200");
      assertThat(
              manual.type(
                  passwords + "bin/raft members --config FILE --member 127.0.0.1:" + manual.port()))
          .containsPattern("a +leads ");

      assertThat(manual.type(secure.blocks("").get(1).replace(":8080", ":" + manual.httpPort())))
          .contains("kv.backup has all up to entry");
      assertThat(
              manual.type(
                  "PEKKO_RAFT_TOOL_AUTHORITIES=authority.crt PEKKO_RAFT_HTTP_TOKEN_FILE=raft-token"
                      + " bin/raft incident --node https://127.0.0.1:8081"))
          .contains("no invariant is violated");
    }
  }

  @Test
  void the_commands_of_the_manual_add_remove_and_readmit_members() throws Exception {
    try (Manual others = new Manual(MEMBERS, directory.resolve("others"));
        Manual manual = new Manual(MEMBERS, directory.resolve("members"))) {
      // Automatic replacement takes 20 s, so it runs in a second cluster in parallel.
      String autopilot = "JAVA_TOOL_OPTIONS=-Dpekko-raft.autopilot.replace-after=20s ";
      RunningProgram withAutopilot = others.begin(autopilot + "bin/run-cluster");
      withAutopilot.awaitOutput("==> leader: ");
      others.begin(autopilot + "bin/run-node d --join");
      withAutopilot.awaitOutput("the members are a, b, c, d (learns)");
      kill(withAutopilot, "b");

      RunningProgram cluster = manual.begin("bin/run-cluster");
      cluster.awaitOutput("==> leader: ");
      changeMembers(manual, cluster);

      withAutopilot.awaitOutput("d, a standby, votes in its place");

      assertThat(manual.remainingCommands()).as("untested commands").isEmpty();
    }
  }

  @Test
  void the_troubleshooting_commands_of_the_manual_explain_an_outage() throws Exception {
    try (Manual manual = new Manual(TROUBLE, directory)) {
      RunningProgram cluster = manual.begin("bin/run-cluster");
      cluster.awaitOutput("==> leader: ");
      kill(cluster, "b");
      kill(cluster, "c");
      cluster.awaitOutput("==> no leader");
      manual.substitute("bin/raft why", "bin/raft why --timeout 1m"); // The machine may be busy.
      assertThat(manual.type("Writes are refused, or nobody leads", "bin/raft why"))
          .contains("a knows no leader in term ", "no answer from [b, c]");
      manual.begin("bin/run-node b");
      manual.write("back"); // a leader hands over only to a member that has answered it
      assertThat(manual.type("bin/raft transfer")).endsWith(" leads");
      assertThat(manual.type("One member is behind", "bin/raft why b"))
          .containsPattern("b (leads|follows a in) term ")
          .contains("what has changed:");
      assertThat(manual.type("Leaders change too often", "bin/raft incident"))
          .contains("c gives no record", "no invariant is violated", "picture: incident-");
      manual.substitute("10.0.0.1:2551", "127.0.0.1:" + manual.port());
      manual.substitute("--group orders", "--group kv");
      String effects = "bin/raft effects --member 10.0.0.1:2551";
      assertThat(manual.type("Effects wait", effects)).contains("no effect waits");
      RunningProgram giveUp =
          manual.begin("Effects wait", effects + " --group orders --give-up 9e3779b97f4a7c16-17-0");
      assertThat(giveUp.awaitEnd()).isNotZero();
      assertThat(giveUp.output()).contains("no effect with this id");
      assertThat(manual.remainingCommands()).as("untested commands").isEmpty();
    }
  }

  private static void changeMembers(Manual manual, RunningProgram cluster) throws Exception {
    assertThat(manual.type("bin/raft members"))
        .contains("a  ", "b  ", "c  ", "  leads  ", "  votes  ", "  has all  ");

    RunningProgram d = manual.begin(SERVER, "bin/run-node d --join");
    assertThat(manual.type(SERVER, "bin/raft add d")).endsWith("d votes");
    askAsApplication(manual);

    assertThat(manual.type(SERVER, "bin/raft remove d")).endsWith("d is no member any more");
    cluster.awaitOutput("d no member");
    d.terminate();
    assertThat(d.awaitEnd()).as(d.output()).isZero();

    manual.begin(SERVER, "bin/run-node e --join");
    assertThat(manual.type(SERVER, "bin/raft replace a e"))
        .contains("e votes")
        .endsWith("a is no member any more");
    kill(cluster, "a");

    kill(cluster, "c");
    manual.type("rm -r data/c");
    RunningProgram refused = manual.begin("PEKKO_RAFT_READMISSION=by-operator bin/run-node c");
    assertThat(refused.awaitEnd()).isEqualTo(REFUSED);
    assertThat(refused.output()).contains("NEEDS_READMISSION");
    assertThat(manual.type("bin/raft remove c")).endsWith("c is no member any more");
    manual.type("rm -r data/c");
    manual.begin("bin/run-node c --join");
    assertThat(manual.type("bin/raft add c")).endsWith("c votes");

    manual.type("rm -r data/d"); // d was removed from the group earlier
    manual.begin("bin/run-node d --join --learner");
    assertThat(manual.type("bin/raft add d --learner"))
        .containsPattern("d (learns|will learn)$"); // The node may not have started yet.

    manual.begin("bin/run-node w --join --witness");
    assertThat(manual.type("bin/raft add w")).endsWith("w votes");

    assertThat(manual.type("bin/raft transfer b")).endsWith("b leads");
    assertThat(manual.type("bin/raft members"))
        .containsPattern("b +leads ")
        .containsPattern("c +votes ")
        .containsPattern("d +learns ")
        .containsPattern("e +votes ")
        .containsPattern("w +witness ");
  }

  /**
   * Runs the commands that the manual shows for administering the groups of an application. This
   * test has no application, so the commands contact the server, which runs a single group.
   */
  private static void askAsApplication(Manual manual) throws Exception {
    manual.substitute("10.0.0.1:2551", "127.0.0.1:" + manual.port());
    Files.writeString(
        manual.directory().resolve("application.conf"),
        "include classpath(\"pekko-raft-application.conf\")");
    assertThat(manual.type("bin/raft --member 10.0.0.1:2551 members"))
        .containsPattern("d +(votes|leads) ");
    RunningProgram other =
        manual.begin("bin/raft --member 10.0.0.1:2551 --group coordination members");
    assertThat(other.awaitEnd()).isEqualTo(WRONG_USE);
    assertThat(other.output()).contains("there is no group 'coordination'; the groups are ");
    assertThat(manual.type("bin/raft --member 10.0.0.1:2551 --config application.conf add d"))
        .endsWith("d votes");
  }

  private static int read(Manual manual, String key) {
    return manual.first().get(key).join().statusCode();
  }

  private static int backups(RunningProgram node) {
    return node.output().split("\\.backup has all up to entry", -1).length - 1;
  }

  private static String refused(Manual manual, int exitCode, String command) throws Exception {
    RunningProgram tool = manual.begin(command);
    assertThat(tool.awaitEnd()).as(tool.output()).isEqualTo(exitCode);
    return tool.output();
  }

  private static void end(RunningProgram tool) throws InterruptedException {
    tool.terminate();
    tool.awaitEnd();
  }

  @Test
  void a_group_is_restored_from_a_backup_by_the_commands_of_the_manual() throws Exception {
    try (Manual manual = new Manual(BACKUP, directory.resolve("backup"))) {
      RunningProgram cluster = manual.begin("bin/run-cluster");
      cluster.awaitOutput("==> leader: ");
      manual.write("before");
      assertThat(manual.type("bin/raft snapshot"))
          .containsPattern("a  has a snapshot up to entry \\d+")
          .containsPattern("c  has a snapshot up to entry \\d+");
      assertThat(manual.type(SERVER, "bin/raft backup kv.backup"))
          .containsPattern("(?m)^kv.backup has all up to entry \\d+, \\d+ bytes$");
      assertThat(refused(manual, WRONG_USE, "bin/raft backup none/kv.backup"))
          .contains("there is no directory");
      manual.write("after");
      end(cluster);

      manual.type("mkdir backups");
      String schedule = Page.of(BACKUP).blocks("hocon").get(0);
      Files.writeString(
          manual.directory().resolve("data/cluster.conf"),
          schedule.replace("1 hour", "2 s").replace("/mnt/backups", "backups"),
          StandardOpenOption.APPEND);

      assertThat(manual.type(SERVER, "bin/raft restore kv.backup --into data/a --id a --replace"))
          .contains("done: start 'a'");
      RunningProgram a = manual.begin(SERVER, "bin/run-node a");
      manual.write("anew");
      assertThat(read(manual, "before")).isEqualTo(200);
      assertThat(read(manual, "after")).isEqualTo(404);
      assertThat(manual.type("bin/raft status")).contains("b  does not answer, and is no member");
      assertThat(manual.type("bin/raft snapshot")).contains("a  has a snapshot");
      // Wait for two more backups, because the first may have begun before the last write.
      int backups = backups(a);
      Waiting.until("a backup has the last write", () -> backups(a) > backups + 1, a::output);
      manual.type(SERVER, "mv data/b data/b.kept");
      RunningProgram b = manual.begin(SERVER, "bin/run-node b --join");
      assertThat(manual.type("bin/raft add b")).endsWith("b votes");
      end(b);
      assertThat(refused(manual, Subcommand.NOT_DONE, "bin/raft snapshot"))
          .contains("a  has a snapshot", "b  does not answer\n");
      assertThat(refused(manual, Subcommand.NOT_DONE, "bin/raft backup stale.backup"))
          .contains("--stale");
      assertThat(manual.type("bin/raft backup stale.backup --stale")).contains("possibly stale");
      end(a);

      manual.type("mkdir standby");
      manual.type("cp data/cluster.conf standby");
      RunningProgram there = manual.begin("bin/run-node a --restore backups standby");
      manual.write("there");
      assertThat(read(manual, "before")).isEqualTo(200);
      assertThat(read(manual, "anew")).isEqualTo(200);
      Waiting.until("the restored node makes backups too", () -> backups(there) > 0, there::output);
      assertThat(refused(manual, Subcommand.NOT_DONE, "bin/run-node a --restore backups standby"))
          .contains("omit --restore");
      assertThat(manual.remainingCommands()).as("untested commands").isEmpty();
    }
  }
}
