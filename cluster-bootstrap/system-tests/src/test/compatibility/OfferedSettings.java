import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigRenderOptions;
import io.pekkoraft.cli.MigrateJournal;
import io.pekkoraft.cli.RaftCommand;
import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.PathMatcher;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/**
 * Prints the part of a release's {@code offered-settings.conf} that can be read from the release.
 * {@code bin/record-release} runs it with the release's jars, gives it the release's directory and
 * version, and appends {@code command-lines.conf}.
 */
final class OfferedSettings {
  public static void main(String[] arguments) throws IOException, ReflectiveOperationException {
    Path release = Path.of(arguments[0]);
    System.out.printf(
        "# The settings, variables and command lines of release %s (OfferedSettingsTest).%n%n",
        arguments[1]);
    System.out.println("# Keys, with their defaults.");
    print(ConfigFactory.defaultReference().withOnlyPath("pekko-raft"), "");

    System.out.println("\n# What each file sets that users include.");
    for (Path file : files(release, "**/src/main/resources/pekko-raft-*.conf")) {
      String name = file.getFileName().toString();
      System.out.printf("includes.%s {%n", name.replace(".conf", ""));
      print(ConfigFactory.parseResources(name).resolve(), "  ");
      System.out.println("}");
    }

    System.out.println("\n# The options of each command. Those that end in = take a value.");
    System.out.println("options {");
    print(new CommandLine(RaftCommand.class).getCommandSpec());
    print(new CommandLine(MigrateJournal.class).getCommandSpec());
    System.out.println("}");

    printVariables();
    printScripts(release);
    printProperties(release);
  }

  private static void printVariables() throws ReflectiveOperationException {
    System.out.println("\n# Variables of the server, with an example and the key that gets it.");
    System.out.println("variables {");
    new TreeMap<>((Map<?, ?>) environment("KEYS"))
        .forEach(
            (name, key) ->
                System.out.printf("  %s = { given = x, key = pekko-raft.node.%s }%n", name, key));
    System.out.println("}");
    System.out.println("other-variables = " + list(((Set<?>) environment("OTHERS")).stream()));
  }

  private static Object environment(String name) throws ReflectiveOperationException {
    Field field = Class.forName("io.pekkoraft.server.Environment").getDeclaredField(name);
    field.setAccessible(true);
    return field.get(null);
  }

  private static void printScripts(Path release) throws IOException {
    System.out.println("\n# The options and variables that the help of each script in bin names.");
    System.out.println("scripts {");
    for (Path script : files(release, "bin/*")) {
      String help =
          Files.readAllLines(script).stream()
              .takeWhile(line -> line.startsWith("#"))
              .collect(Collectors.joining("\n"));
      List<String> words = find("--[a-z][-a-z]*|\\b[A-Z]+(_[A-Z]+)+\\b", help);
      if (!words.isEmpty() && !script.endsWith("raft")) { // its help comes from the program
        System.out.printf("  %s = %s%n", script.getFileName(), list(words.stream()));
      }
    }
    System.out.println("}");
  }

  private static void printProperties(Path release) throws IOException {
    List<String> names = new ArrayList<>();
    for (Path source : files(release, "testkit/src/main/java/**.java")) {
      names.addAll(find("(?<=\")raft\\.[-a-z.]+(?=\")", Files.readString(source)));
    }
    System.out.println("\n# The system properties of the test kit.");
    System.out.printf("properties = %s%n%n", list(names.stream()));
  }

  private static List<Path> files(Path root, String glob) throws IOException {
    PathMatcher wanted = root.getFileSystem().getPathMatcher("glob:" + glob);
    try (Stream<Path> files = Files.walk(root)) {
      return files.filter(file -> wanted.matches(root.relativize(file))).sorted().toList();
    }
  }

  private static List<String> find(String pattern, String text) {
    return Pattern.compile(pattern).matcher(text).results().map(MatchResult::group).toList();
  }

  private static String list(Stream<?> values) {
    return values
        .map(value -> "\"" + value + "\"")
        .distinct()
        .sorted()
        .collect(Collectors.joining(", ", "[ ", " ]"));
  }

  private static void print(Config config, String indent) {
    config.entrySet().stream()
        .sorted(Map.Entry.comparingByKey())
        .map(key -> key.getKey() + " = " + key.getValue().render(ConfigRenderOptions.concise()))
        .forEach(line -> System.out.println(indent + line));
  }

  private static void print(CommandSpec command) {
    Stream<String> options =
        command.options().stream()
            .flatMap(
                option ->
                    Stream.of(option.names())
                        .map(name -> name + (option.arity().min() > 0 ? "=" : "")));
    System.out.printf("  \"%s\" = %s%n", command.qualifiedName(), list(options));
    command.subcommands().values().forEach(next -> print(next.getCommandSpec()));
  }
}
