package io.pekkoraft.simulated;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pekkoraft.simulated.CarelessApplication.Note;
import io.pekkoraft.simulated.CarelessApplication.Question;
import io.pekkoraft.testkit.fullstack.ApplicationCluster;
import io.pekkoraft.testkit.fullstack.ApplicationTestKit;
import io.pekkoraft.testkit.junit.ApplicationTest;
import java.time.Duration;
import java.util.List;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The steps that the kit prints for one seed work with others, which choose other hosts. */
@Tag("slow")
class PastedOrderTest {
  private final CarelessApplication application = new CarelessApplication();

  final ApplicationTestKit kit = application.withSingleton();

  private void askFrom(ApplicationCluster cluster, String process) {
    cluster.hold(Note.class);
    var unused =
        cluster.on(
            process,
            system ->
                AskPattern.<Object, Note>ask(
                    application.proxy(system),
                    Question::new,
                    Duration.ofSeconds(5),
                    system.scheduler()));
  }

  @ApplicationTest(seeds = 1)
  void a_step_finds_its_message_between_two_other_processes(ApplicationCluster cluster) {
    String host = application.awaitHost(cluster);
    String asker = cluster.others(host).getFirst();
    askFrom(cluster, asker);

    List<String> steps =
        cluster
            .inEveryOrder()
            .with("move", () -> cluster.handOver("reader"))
            .run("lose Note %s->%s\nrun move".formatted(asker, host));
    assertThat(steps).containsExactly("lose Note %s->%s".formatted(host, asker), "run move");
  }

  @ApplicationTest(seeds = 1)
  void a_step_is_skipped_if_its_message_stays_within_a_process(ApplicationCluster cluster) {
    askFrom(cluster, application.awaitHost(cluster));
    assertThat(cluster.inEveryOrder().run("deliver Note c->b")).isEmpty();
  }

  @ApplicationTest(seeds = 1)
  void a_step_is_skipped_if_the_program_no_longer_repeats_its_message(ApplicationCluster cluster) {
    askFrom(cluster, cluster.others(application.awaitHost(cluster)).getFirst());
    assertThat(cluster.inEveryOrder().run("deliver Note c->b #2")).hasSize(1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"deliver Not c->b", "deliver Note c->z", "delver Note c->b", "run mov"})
  void a_misspelled_step_is_refused(String step) {
    try (ApplicationCluster cluster = kit.start()) {
      askFrom(cluster, cluster.others(application.awaitHost(cluster)).getFirst());
      assertThatThrownBy(() -> cluster.inEveryOrder().run(step))
          .hasMessageContainingAll("was never possible", "Correct its names");
    }
  }
}
