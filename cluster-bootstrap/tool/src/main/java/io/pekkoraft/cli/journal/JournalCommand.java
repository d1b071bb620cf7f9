package io.pekkoraft.cli.journal;

import io.pekkoraft.cli.command.Console;
import io.pekkoraft.cli.command.Subcommand;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code raft journal}, with the arguments of its subcommands. */
@Command(
    name = "journal",
    description = "Inspect the replicated journal, control projections, and erase entities.",
    commandListHeading = "%nCommands:%n",
    footer = {
      "  raft journal events 'Cart|42' --member 10.0.0.1:2551",
      "  raft journal skip products all --member 10.0.0.1:2551"
    },
    subcommands = {
      JournalCommand.Status.class,
      JournalCommand.Sizes.class,
      JournalCommand.Ids.class,
      JournalCommand.Events.class,
      JournalCommand.Snapshots.class,
      JournalCommand.State.class,
      JournalCommand.End.class,
      JournalCommand.Projections.class,
      JournalCommand.Pause.class,
      JournalCommand.Resume.class,
      JournalCommand.Skip.class,
      JournalCommand.Reset.class,
      JournalCommand.Erase.class
    })
public final class JournalCommand extends Subcommand {
  @Spec @Nullable CommandSpec spec;

  @Override
  protected int run(Console console) {
    Objects.requireNonNull(spec).commandLine().usage(console.err());
    return WRONG_USE;
  }

  static final class Confirmation {
    @Option(names = "--yes", description = "Do not ask for confirmation.")
    boolean yes;
  }

  static final class PageSize {
    @Option(
        names = "--limit",
        paramLabel = "N",
        description = "The maximum number of items to show, up to 1000. Default: ${DEFAULT-VALUE}.")
    int limit;

    PageSize(int usual) {
      limit = usual;
    }
  }

  abstract static class OfEntity extends JournalSubcommand {
    @Parameters(paramLabel = "ID", description = "The persistence id, such as 'Cart|42'.")
    String id = "";
  }

  abstract static class OfProjection extends JournalSubcommand {
    @Parameters(
        index = "0",
        paramLabel = "NAME",
        description = "The name part of the ProjectionId.")
    String name = "";

    @Parameters(index = "1", paramLabel = "KEY", description = "The key part of the ProjectionId.")
    String key = "";
  }

  @Command(
      name = "status",
      description = {
        "Show the partitions, the free disk space and the last backup.",
        "The exit code is 1 if a partition has no leader, a member does not answer, or a disk is"
            + " nearly full."
      })
  static final class Status extends JournalSubcommand {
    @Override
    int runIn(JournalSession session) {
      return session.status();
    }
  }

  @Command(
      name = "sizes",
      description = "Show the size of each entity type. This reads the whole journal.")
  static final class Sizes extends JournalSubcommand {
    @Override
    Duration defaultWait() {
      return Duration.ofHours(1);
    }

    @Override
    int runIn(JournalSession session) {
      return session.sizes();
    }
  }

  @Command(
      name = "ids",
      description = "List the ids that have events, snapshots or a durable state.")
  static final class Ids extends JournalSubcommand {
    @Option(
        names = "--prefix",
        paramLabel = "TEXT",
        description = "List only ids with this prefix, such as 'Cart|'.")
    String prefix = "";

    @Option(names = "--after", paramLabel = "ID", description = "The last id of the previous page.")
    String after = "";

    @Mixin PageSize page = new PageSize(100);

    @Override
    int runIn(JournalSession session) {
      return session.ids(prefix, after, page.limit);
    }
  }

  @Command(name = "events", description = "Show the events of an entity, the oldest first.")
  static final class Events extends OfEntity {
    @Option(
        names = "--from",
        paramLabel = "N",
        description = "The sequence number of the first event to show.")
    long from = 1;

    @Mixin PageSize page = new PageSize(100);

    @Override
    int runIn(JournalSession session) {
      return session.events(id, from, page.limit);
    }
  }

  @Command(name = "snapshots", description = "Show the snapshots of an entity, the newest first.")
  static final class Snapshots extends OfEntity {
    @Option(
        names = "--from",
        paramLabel = "N",
        description = "The highest sequence number to show.")
    long from = Long.MAX_VALUE;

    @Mixin PageSize page = new PageSize(10);

    @Override
    int runIn(JournalSession session) {
      return session.snapshots(id, from, page.limit);
    }
  }

  @Command(name = "state", description = "Show the durable state of an entity.")
  static final class State extends OfEntity {
    @Override
    int runIn(JournalSession session) {
      return session.state(id);
    }
  }

  @Command(
      name = "end",
      description =
          "Show the offset of the last event of a tag or an entity type, or 0 if there is none.")
  static final class End extends JournalSubcommand {
    @Option(names = "--tag", paramLabel = "TAG", description = "The tag.")
    @Nullable String tag;

    @Option(
        names = "--type",
        paramLabel = "TYPE",
        description = "The entity type, instead of a tag.")
    @Nullable String type;

    @Option(
        names = "--min-slice",
        paramLabel = "N",
        description = "With --type: the first slice to include. Default: 0.")
    int minSlice;

    @Option(
        names = "--max-slice",
        paramLabel = "N",
        description = "With --type: the last slice to include. Default: 1023.")
    int maxSlice = 1023;

    @Override
    int runIn(JournalSession session) {
      return session.end(tag, type, minSlice, maxSlice);
    }
  }

  @Command(
      name = "projections",
      description = {
        "Show the offset, the lag and the failing event of each RaftProjection.",
        "The exit code is 1 if a projection is stuck and not paused."
      })
  static final class Projections extends JournalSubcommand {
    @Override
    int runIn(JournalSession session) {
      return session.projections();
    }
  }

  @Command(
      name = "pause",
      description =
          "Pause a projection, and wait until its handler has stopped. It stays paused after a"
              + " restart.")
  static final class Pause extends OfProjection {
    @Override
    int runIn(JournalSession session) {
      return session.pause(name, key);
    }
  }

  @Command(name = "resume", description = "Resume a paused projection.")
  static final class Resume extends OfProjection {
    @Override
    int runIn(JournalSession session) {
      return session.resume(name, key);
    }
  }

  @Command(name = "skip", description = "Let a projection skip the event at which it is stuck.")
  static final class Skip extends OfProjection {
    @Mixin Confirmation confirmation = new Confirmation();

    @Override
    int runIn(JournalSession session) throws IOException {
      return session.skip(name, key, confirmation.yes);
    }
  }

  @Command(
      name = "reset",
      description = "Let a projection start again from the beginning, or after an offset.")
  static final class Reset extends OfProjection {
    @Option(
        names = "--offset",
        paramLabel = "N",
        description =
            "The offset of the last event to leave out. The projection starts with the next event.")
    long offset;

    @Mixin Confirmation confirmation = new Confirmation();

    @Override
    int runIn(JournalSession session) throws IOException {
      return session.reset(name, key, offset, confirmation.yes);
    }
  }

  @Command(
      name = "erase",
      description = {
        "Delete entities, and remove their bytes from the disks of all members.",
        "Sharded entities with the id TYPE|ID are stopped for you. Stop other entities first.",
        "The exit code is 1 while a member may still have the data,",
        "or if the journal has no trace of an id."
      })
  static final class Erase extends JournalSubcommand {
    @Parameters(paramLabel = "ID", arity = "1..*", description = "Up to 1000 persistence ids.")
    List<String> ids = new ArrayList<>();

    @Mixin Confirmation confirmation = new Confirmation();

    @Override
    Duration defaultWait() {
      return Duration.ofHours(1);
    }

    @Override
    int runIn(JournalSession session) throws IOException {
      return session.erase(ids, confirmation.yes);
    }
  }
}
