package io.pekkoraft.cli.command;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pekkoraft.admin.time.DurationText;
import io.pekkoraft.cli.admin.OpenClients;
import io.pekkoraft.cli.admin.RequestFailedException;
import io.pekkoraft.cluster.OperatorException;
import io.pekkoraft.cluster.membership.MembersResponse;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import java.util.stream.Stream;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.TypeConversionException;
import picocli.CommandLine.UnmatchedArgumentException;

/** Parses a command line, runs its {@link Subcommand}, and turns failures into exit codes. */
public final class Launcher {
  private static final String LOG_LEVEL = "PEKKO_RAFT_LOG_LEVEL";

  private Launcher() {}

  /** Runs a command and exits the JVM. Logging is off unless the environment sets a log level. */
  public static void exit(Supplier<?> command, String... arguments) {
    if (System.getenv(LOG_LEVEL) == null) {
      System.setProperty(LOG_LEVEL, "OFF");
    }
    System.setProperty("logback.configurationFile", "pekko-raft-node-logback.xml");
    // The commands need no logger, so SLF4J is not to warn if the class path has none.
    System.setProperty("slf4j.internal.verbosity", "ERROR");
    Console console = new Console(System.getenv(), System.in, System.out, System.err);
    int code = run(command.get(), console, arguments);
    SignalGuard.reported();
    OpenClients.shutDown();
    System.exit(code);
  }

  /** Runs a command and returns its exit code. */
  public static int run(Object command, Console console, String... arguments) {
    CommandLine line = parser(command);
    line.setOut(new PrintWriter(console.out(), true, UTF_8));
    try {
      if (Stream.of(arguments).anyMatch(word -> word.indexOf('\uFFFD') >= 0)) {
        throw new ParameterException(
            line, "an argument has characters that this locale lacks: set LC_ALL=C.UTF-8");
      }
      ParseResult parsed = line.parseArgs(commandFirst(line, arguments));
      if (CommandLine.printHelpIfRequested(parsed)) {
        return Subcommand.DONE;
      }
      List<CommandLine> path = parsed.asCommandLineList();
      CommandSpec chosen = path.get(path.size() - 1).getCommandSpec();
      if (chosen.userObject() instanceof Subcommand subcommand) {
        return run(subcommand, chosen.qualifiedName(), console.forCommand(subcommand));
      }
      console.err().print(line.getUsageMessage());
    } catch (ParameterException wrong) {
      String name = wrong.getCommandLine().getCommandSpec().qualifiedName();
      console.err().println(name + ": " + explain(wrong) + "; see " + name + " --help");
    }
    return Subcommand.WRONG_USE;
  }

  private static int run(Subcommand command, String name, Console console) {
    try {
      return command.run(console);
    } catch (CompletionException failed) {
      return report(Objects.requireNonNullElse(failed.getCause(), failed), name, console);
    } catch (IOException | InterruptedException | RuntimeException failed) {
      return report(failed, name, console);
    }
  }

  private static int report(Throwable failure, String name, Console console) {
    if (failure instanceof RequestFailedException failed) {
      return console.fail(
          switch (failed.done()) {
            case MembersResponse.MAY_BE_DONE -> "outcome unknown";
            case MembersResponse.PARTLY_DONE -> "partly done";
            default -> "not done";
          },
          failed);
    }
    if (failure instanceof InterruptedException) {
      return Subcommand.NOT_DONE;
    }
    if (failure instanceof IOException
        || failure instanceof IllegalArgumentException
        || failure instanceof OperatorException) {
      String advice = String.valueOf(failure.getMessage());
      console.fail(
          RequestFailedException.refused("WrongUse", advice),
          (name + ": " + advice).lines().toList());
      return Subcommand.WRONG_USE;
    }
    throw new IllegalStateException(failure);
  }

  private static CommandLine parser(Object command) {
    CommandLine line =
        new CommandLine(command)
            .registerConverter(Duration.class, Launcher::duration)
            .setExpandAtFiles(false) // An argument such as a map key may begin with @.
            .setOverwrittenOptionsAllowed(true)
            .setAllowSubcommandsAsOptionParameters(true)
            .setCaseInsensitiveEnumValuesAllowed(true)
            .setUsageHelpWidth(100)
            .setUsageHelpLongOptionsMaxWidth(24);
    Stream.concat(Stream.of(line), line.getSubcommands().values().stream())
        .map(one -> one.getCommandSpec().usageMessage())
        .forEach(help ->
            help.synopsisHeading("usage: ")
                .abbreviateSynopsis(true)
                .sortOptions(false)
                .descriptionHeading("%n")
                .parameterListHeading("%n")
                .optionListHeading("%n")
                .footerHeading(help.footer().length == 0 ? "" : "%nExamples:%n"));
    return line;
  }

  /**
   * Moves subcommand names to the front, so that users can put options first: {@code raft --node
   * HOST:PORT status}.
   */
  private static String[] commandFirst(CommandLine line, String[] arguments) {
    List<String> words = new ArrayList<>(List.of(arguments));
    CommandLine command = line;
    int moved = 0;
    int at = 0;
    while (at < arguments.length) {
      CommandLine next = command.getSubcommands().get(arguments[at]);
      if (next != null && next.getCommand() instanceof Subcommand) {
        words.add(moved++, words.remove(at++));
        command = next;
      } else if (arguments[at].startsWith("-")) {
        at += takesValue(command, arguments[at]) ? 2 : 1;
      } else {
        break;
      }
    }
    return words.toArray(String[]::new);
  }

  /** Returns whether the option takes a value in any subcommand of {@code parent}, at any depth. */
  private static boolean takesValue(CommandLine parent, String option) {
    for (CommandLine command : parent.getSubcommands().values()) {
      OptionSpec known = command.getCommandSpec().optionsMap().get(option);
      if ((known != null && known.arity().min() > 0) || takesValue(command, option)) {
        return true;
      }
    }
    return false;
  }

  private static String explain(ParameterException wrong) {
    if (wrong instanceof UnmatchedArgumentException unmatched && !unmatched.isUnknownOption()) {
      boolean isCommand = !wrong.getCommandLine().getSubcommands().isEmpty();
      return (isCommand ? "unknown command " : "unknown argument ")
          + unmatched.getUnmatched().get(0);
    }
    String message = String.valueOf(wrong.getMessage());
    return Character.toLowerCase(message.charAt(0)) + message.substring(1);
  }

  private static Duration duration(String text) {
    try {
      return DurationText.parse(text, "ms", "s", "m", "h", "")
          .orElseThrow(() ->
              new TypeConversionException(
                  "expected a number of seconds or a duration such as 500ms, 30s, 5m or 2h, but got"
                      + " "
                      + text));
    } catch (IllegalArgumentException tooLong) {
      throw new TypeConversionException(tooLong.getMessage());
    }
  }
}
