package io.pekkoraft.product;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Tests the choice of features and the tracking of coverage, without running a simulation. */
class DrawTest {
  private static final long FAR = 1L << 40;

  @Test
  void the_fixed_seeds_draw_every_permitted_pair_of_features() {
    Coverage coverage = new Coverage();
    FixedSweep.all().forEach(mix -> coverage.add(mix.features()));
    assertThat(coverage.missing())
        .as(() -> "pairs that no seed draws; add to FixedSweep " + coverage.bestSeedFrom(1))
        .isEmpty();
  }

  @Test
  void the_fixed_seeds_draw_every_operation_and_fault() {
    assertThat(FixedSweep.all().stream().flatMap(mix -> mix.names().stream()))
        .containsAll(Catalog.EVENTS);
  }

  @Test
  void about_one_seed_in_five_draws_both_the_journal_and_downing() {
    List<String> both = List.of("JOURNAL", DowningWorkload.KIND.name());
    assertThat(LongStream.range(FAR, FAR + 1_000).mapToObj(Draw::featuresOf))
        .filteredOn(features -> features.containsAll(both))
        .hasSizeGreaterThan(180);
  }

  @Test
  void a_mix_of_features_can_be_parsed_back_from_its_text() {
    for (long seed = FAR; seed < FAR + 50; seed++) {
      Mix drawn = Draw.of(seed);
      assertThat(Mix.parse(seed, drawn.toString()).names()).isEqualTo(drawn.names());
    }
  }

  @Test
  void an_impossible_mix_of_features_is_rejected() {
    Map.of(
            "THREE_MEMBERS,VOTER,typo", "no seed can draw 'typo'",
            "THREE_MEMBERS,VOTER,entities", "entities needs JOURNAL",
            "TWO_AND_A_WITNESS,VOTER,JOURNAL,placement", "a witness cannot use placement",
            "THREE_MEMBERS,VOTER,LEARNER", "exactly one of")
        .forEach((names, reason) ->
            assertThatIllegalArgumentException()
                .isThrownBy(() -> Mix.parse(1, names))
                .withMessageContaining(reason));
  }

  @Test
  void coverage_expects_only_those_pairs_of_features_that_can_be_combined() {
    assertThat(new Coverage().missing())
        .contains(List.of("JOURNAL", "node leases"), List.of("SLEEP", "lock"))
        .doesNotContain(
            List.of("VOTER", "LEARNER"),
            List.of("TWO_AND_A_WITNESS", "placement"),
            List.of("STANDBY", "an unused group"));
  }

  @Test
  void an_unexercised_feature_and_its_dependents_do_not_count_as_covered() {
    Mix mix = Mix.parse(1, "THREE_MEMBERS,VOTER,SLEEP,an unused group");
    assertThat(Coverage.exercised(mix, Map.of())).containsExactly("THREE_MEMBERS", "VOTER");
    assertThat(Coverage.exercised(mix, Map.of(Situation.FELL_ASLEEP.name(), 1)))
        .isEqualTo(mix.features());
  }
}
