package io.pekkoraft.machine;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class NumberedAnswersTest {
  @Test
  void answers_behave_like_a_sorted_map_while_they_grow_and_shrink() {
    Random random = new Random(1);
    NumberedAnswers<Integer> answers = new NumberedAnswers<>();
    TreeMap<Long, Integer> model = new TreeMap<>();
    for (int step = 0; step < 4_000; step++) {
      boolean grows = step / 200 % 2 == 0;
      long number = (long) step - random.nextInt(20);
      assertThat(answers.get(number)).isEqualTo(model.get(number));
      if (random.nextInt(10) < (grows ? 1 : 9) && !model.isEmpty()) {
        assertThat(answers.removeFirst()).isEqualTo(model.pollFirstEntry().getValue());
      } else if (model.putIfAbsent(number, step) == null) {
        answers.put(number, step);
      }
      assertThat(IntStream.range(0, answers.size()).mapToObj(answers::numberAt).toList())
          .isEqualTo(model.keySet().stream().toList());
    }
  }
}
