import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigRenderOptions;
import io.pekkoraft.cli.MigrateJournal;
import io.pekkoraft.cli.RaftCommand;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;

/**
 * Prints the first part of a release's {@code offered-settings.conf}: its keys with their defaults,
 * what its included files set, and the options of its commands.
 *
 * <pre>{@code
 * release=RELEASE/cluster-bootstrap/target
 * java -cp "$release/classes:$release/lib/*" OfferedSettings.java
 * }</pre>
 */
final class OfferedSettings {
  public static void main(String[] arguments) {
    System.out.println("# Keys, with their defaults.");
    print(ConfigFactory.defaultReference().withOnlyPath("pekko-raft"), "");

    System.out.println("\n# What each file sets that users include.");
    for (String name : List.of("application", "cluster", "journal", "node")) {
      System.out.printf("includes.pekko-raft-%s {%n", name);
      print(ConfigFactory.parseResources("pekko-raft-" + name + ".conf"), "  ");
      System.out.println("}");
    }

    System.out.println("\n# The options of each command. Those that end in = take a value.");
    System.out.println("options {");
    print(new CommandLine(RaftCommand.class).getCommandSpec());
    print(new CommandLine(MigrateJournal.class).getCommandSpec());
    System.out.println("}");
  }

  private static void print(Config config, String indent) {
    config.entrySet().stream()
        .sorted(Map.Entry.comparingByKey())
        .map(key -> key.getKey() + " = " + key.getValue().render(ConfigRenderOptions.concise()))
        .forEach(line -> System.out.println(indent + line));
  }

  private static void print(CommandSpec command) {
    String options =
        command.options().stream()
            .flatMap(
                option ->
                    Stream.of(option.names())
                        .map(name -> '"' + name + (option.arity().min() > 0 ? "=" : "") + '"'))
            .sorted()
            .collect(Collectors.joining(", "));
    System.out.printf("  \"%s\" = [ %s ]%n", command.qualifiedName(), options);
    command.subcommands().values().forEach(next -> print(next.getCommandSpec()));
  }
}
