package io.pekkoraft.cli.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.pekkoraft.cli.admin.RequestFailedException;
import io.pekkoraft.cli.command.Console;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code raft put}. */
@Command(
    name = "put",
    description = {
      "Write a key.",
      "The write takes effect once, even if it has to be repeated at another node."
    },
    footer = {
      "  raft put greeting hello",
      "  raft put logo < logo.png",
      "  raft put --map services mail-a 10.0.0.1:2525 --ttl 30s",
      "  raft put -- offset -5m"
    })
public final class PutCommand extends KeyCommand {
  /** The largest value that a node accepts in any configuration. */
  public static final int MAX_BYTES = 1 << 20;

  @Parameters(index = "0", paramLabel = "KEY", description = "The key.")
  String key = "";

  @Parameters(
      index = "1",
      arity = "0..1",
      paramLabel = "VALUE",
      description = "The value. Default: standard input.")
  @Nullable String value;

  @Mixin RevisionOptions revision = new RevisionOptions();

  @Option(names = "--ttl", paramLabel = "TIME", description = "Delete the key after this time.")
  @Nullable Duration timeToLive;

  @Override
  protected int run(Console console) throws IOException {
    Keys keys = keys(console);
    String conditions = conditions(revision, timeToLive);
    byte[] bytes = value == null ? console.in().readNBytes(MAX_BYTES + 1) : value.getBytes(UTF_8);
    if (bytes.length > MAX_BYTES) {
      throw RequestFailedException.refused(
          "TooLarge", "no value can have more than " + MAX_BYTES + " bytes");
    }
    long index = keys.put(key(key), bytes, conditions);
    console.result(Map.of("key", key, "index", index), "OK");
    return DONE;
  }
}
