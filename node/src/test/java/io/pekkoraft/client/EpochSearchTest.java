package io.pekkoraft.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import io.pekkoraft.client.EpochWorld.Epoch;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Searches all states that a client can reach with four epochs: an original one, two successors,
 * and one of a separately formed group. An original epoch together with its successors is called a
 * <em>formation</em>. The search covers requests through a local member and through a remote
 * client, and every order of answers.
 *
 * <p>{@link EpochWorld} checks two invariants. First, a client accepts no confirmation from an
 * epoch once it knows that epoch's successor. Second, the journal's client never switches to
 * another formation.
 */
@ExtendWith(QuietLog.class)
@Tag("slow")
class EpochSearchTest {
  private record Step(String name, Consumer<EpochWorld> action) {
    @Override
    public String toString() {
      return name;
    }
  }

  /**
   * The changes of epoch that were observed between two consecutive confirmed commands, each as
   * {@code "OLD NEW"}.
   */
  private final Set<String> changes = new HashSet<>();

  private final List<Step> steps = new ArrayList<>();
  private boolean hasChecks;

  EpochSearchTest() {
    steps.add(new Step("propose", EpochWorld::propose));
    steps.add(new Step("the others answer", EpochWorld::othersAnswer));
    for (Epoch epoch : Epoch.values()) {
      steps.add(new Step(epoch + " has a leader", world -> world.hearFrom(epoch, true)));
      steps.add(new Step(epoch + " has none", world -> world.hearFrom(epoch, false)));
    }
  }

  @Test
  void an_ordinary_client_moves_to_a_later_or_unrelated_epoch_but_never_to_an_earlier_one() {
    search(false, world -> {});

    assertThat(changes).contains("FIRST THIRD", "SECOND UNRELATED", "UNRELATED FIRST");
  }

  @Test
  void a_journal_client_without_a_local_member_moves_only_to_later_epochs() {
    search(true, world -> world.useMember(null));

    assertThat(changes).containsExactlyInAnyOrder("FIRST SECOND", "FIRST THIRD", "SECOND THIRD");
  }

  @Test
  @Tag("sweep")
  void a_journal_client_with_a_local_member_of_any_epoch_moves_only_to_later_epochs() {
    steps.add(new Step("the member answers", EpochWorld::memberAnswers));
    steps.add(new Step("the member passes a check", world -> world.checkMember(true)));
    steps.add(new Step("the member fails a check", world -> world.checkMember(false)));
    hasChecks = true;
    steps.removeIf(
        step -> step.name.matches("(SECOND|THIRD) has none")); // The other tests cover these steps.

    for (Epoch own : Epoch.values()) {
      search(true, world -> world.useMember(own));
    }

    assertThat(changes).containsExactlyInAnyOrder("FIRST SECOND", "FIRST THIRD", "SECOND THIRD");
  }

  @Test
  @Tag("sweep")
  void a_partition_client_stays_in_the_expected_formation_when_its_local_member_changes() {
    steps.add(new Step("the member answers", EpochWorld::memberAnswers));

    List<Step> common = List.copyOf(steps);
    for (Epoch own : Epoch.values()) {
      steps.retainAll(common);
      steps.add(new Step("the member comes", world -> world.useMember(own)));
      steps.add(new Step("the member goes", world -> world.useMember(null)));
      steps.add(new Step("the table is read", world -> world.readTable(Epoch.SECOND)));
      search(true, world -> world.useMember(null));
    }

    assertThat(changes).contains("FIRST SECOND", "SECOND THIRD", "UNRELATED SECOND");
  }

  /**
   * Searches breadth-first. The real classes cannot be copied, so each state is rebuilt by
   * replaying its steps.
   */
  private void search(boolean isJournal, Consumer<EpochWorld> start) {
    Set<List<?>> seen = new HashSet<>();
    Deque<List<Step>> open = new ArrayDeque<>(List.of(List.of()));
    while (!open.isEmpty()) {
      List<Step> before = open.remove();
      for (Step step : steps) {
        List<Step> path = Stream.concat(before.stream(), Stream.of(step)).toList();
        EpochWorld world = new EpochWorld(isJournal);
        start.accept(world);
        path.forEach(each -> each.action.accept(world));
        if (!world.violation.isEmpty()) {
          fail(world.violation + ", after " + path);
        }
        noteChanges(world.confirmed);
        if (seen.add(world.finalState(hasChecks))) {
          open.add(path);
        }
      }
    }
  }

  private void noteChanges(List<Epoch> confirmed) {
    for (int i = 1; i < confirmed.size(); i++) {
      if (confirmed.get(i - 1) != confirmed.get(i)) {
        changes.add(confirmed.get(i - 1) + " " + confirmed.get(i));
      }
    }
  }
}
