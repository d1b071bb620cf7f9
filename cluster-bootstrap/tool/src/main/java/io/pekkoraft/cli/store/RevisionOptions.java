package io.pekkoraft.cli.store;

import io.pekkoraft.cli.admin.NodeClient;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that make the write of a key conditional. */
final class RevisionOptions {
  @Option(
      names = "--if",
      paramLabel = "REVISION",
      description = "Change KEY only if it has this revision. 0 means that the key must not exist.")
  @Nullable Long revision;

  @Option(
      names = "--epoch",
      paramLabel = "EPOCH",
      description =
          "The epoch in which that revision was read. Only a group that was restored or recovered"
              + " needs it, and names it if it is missing.")
  @Nullable String epoch;

  /** Returns the query parameters; empty if no option is given. */
  List<String> parameters() {
    List<String> parameters = new ArrayList<>();
    if (revision != null) {
      parameters.add("if=" + revision);
    }
    if (epoch != null) {
      parameters.add("epoch=" + NodeClient.encoded(epoch));
    }
    return parameters;
  }
}
