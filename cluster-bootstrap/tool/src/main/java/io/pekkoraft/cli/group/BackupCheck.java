package io.pekkoraft.cli.group;

import io.pekkoraft.cli.admin.RequestFailedException;
import io.pekkoraft.cli.command.Console;
import io.pekkoraft.cli.command.Subcommand;
import io.pekkoraft.cluster.BackedUpGroups;
import io.pekkoraft.cluster.OperatorException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * {@code raft backup --verify}, which reads a backup in the same way as a restore does.
 *
 * <p>The command-line tool cannot open the RocksDB files in a backup, so it only checks their
 * hashes. That is enough, because the member that wrote the backup opened the files successfully
 * before it computed those hashes.
 */
final class BackupCheck {
  private BackupCheck() {}

  /**
   * Checks the backups at {@code path}, and returns the exit code. The check fails if nothing can
   * be restored, and also if a restore would have to skip the newest backup and use an older one.
   */
  static int run(Console console, Path path) {
    List<String> passedOver = new ArrayList<>();
    List<String> lines;
    try {
      lines =
          console.during(
              () -> "reading " + path,
              () -> BackedUpGroups.of(List.of(path), passedOver::add).describe());
    } catch (OperatorException | IOException unusable) {
      passedOver.add(String.valueOf(unusable.getMessage()));
      return console.fail(
          "cannot be restored",
          RequestFailedException.refused("Damaged", String.join("; ", passedOver)));
    }
    lines.forEach(console::say);
    if (!passedOver.isEmpty()) {
      return console.fail(
          "a restore would use the backups listed above, and skip others",
          RequestFailedException.refused("PassedOver", String.join("; ", passedOver)));
    }
    console.result(
        Map.of("verified", path.toString(), "backups", lines),
        "all of this is intact, and can be restored");
    return Subcommand.DONE;
  }
}
