package io.pekkoraft.largestate;

import static io.pekkoraft.largestate.JournalLoad.await;
import static java.lang.Long.parseLong;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.typesafe.config.ConfigFactory;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.failover.Report;
import io.pekkoraft.journal.RaftJournal;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.util.List;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/** The main class of a {@link LargeJournalProcess}. It exits when standard input is closed. */
final class LargeJournalMember {
  private final RaftJournal journal;
  private final JournalLoad load;

  private LargeJournalMember(String settings) {
    ActorSystem<Void> system =
        ActorSystem.create(
            Behaviors.empty(), "large", ConfigFactory.load(ConfigFactory.parseString(settings)));
    journal = RaftJournal.get(system);
    load = new JournalLoad(system);
  }

  public static void main(String[] arguments) {
    try {
      LargeJournalMember member = new LargeJournalMember(arguments[0]);
      new BufferedReader(new InputStreamReader(System.in, UTF_8))
          .lines()
          .forEach(line -> Report.say("answer", member.answer(line.split(" ", -1)).toArray()));
    } catch (RuntimeException failure) {
      System.out.println(failure);
    } finally {
      Runtime.getRuntime().halt(0);
    }
  }

  private List<?> answer(String[] words) {
    return switch (words[0]) {
      case "ready" -> List.of(await(journal.whenReady(LargeGroup.PATIENCE)));
      case "status" -> {
        RaftStatus status = await(journal.member().orElseThrow().status());
        yield List.of(status.appliedIndex(), status.configuration().isVoter(status.node()));
      }
      case "fill" -> {
        load.fill(parseLong(words[1]), parseLong(words[2]));
        yield List.of();
      }
      case "writes" -> load.timeWrites(parseLong(words[1]));
      case "recoveries" -> load.timeRecoveries(parseLong(words[1]), parseLong(words[2]));
      case "live" -> load.timeLiveQuery(parseLong(words[1]));
      default -> throw new IllegalArgumentException(words[0]);
    };
  }
}
