package io.pekkoraft.machine;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The answers of a session, sorted by the numbers of their commands. An answer is usually added at
 * the end and removed at the start, which takes constant time on average and needs no tree nodes.
 *
 * @param <A> the type of the answers
 */
final class NumberedAnswers<A> {
  private static final int MIN_PLACES = 4;
  private static final int MAX_PLACES_PER_ANSWER = 8;

  // A "place" is an index into both `numbers` and `answers`. The places before `first` are unused.
  private long[] numbers = {};
  private List<@Nullable A> answers = new ArrayList<>();
  private int first;

  int size() {
    return answers.size() - first;
  }

  /** Returns the command number at a position. Position 0 has the lowest stored number. */
  long numberAt(int position) {
    return numbers[first + position];
  }

  A answerAt(int position) {
    return Objects.requireNonNull(answers.get(first + position));
  }

  @Nullable A get(long number) {
    int place = search(number);
    return place < 0 ? null : answers.get(place);
  }

  /** Stores the answer for a command number that has no answer yet. */
  void put(long number, A answer) {
    if (answers.size() == numbers.length) {
      resize();
    }
    int place = -search(number) - 1;
    System.arraycopy(numbers, place, numbers, place + 1, answers.size() - place);
    numbers[place] = number;
    answers.add(place, answer);
  }

  A removeFirst() {
    A removed = answerAt(0);
    answers.set(first++, null);
    if (numbers.length > MAX_PLACES_PER_ANSWER * (size() + 1)) {
      resize(); // An idle session must not keep the space of its largest burst.
    }
    return removed;
  }

  /**
   * Returns the place of a number. If it is absent, the result is negative, as for {@link
   * Arrays#binarySearch(long[], long)}.
   */
  private int search(long number) {
    int end = answers.size();
    return first == end || number > numbers[end - 1]
        ? -end - 1
        : Arrays.binarySearch(numbers, first, end, number);
  }

  private void resize() {
    int capacity = 2 * size() + MIN_PLACES;
    List<@Nullable A> kept = new ArrayList<>(capacity);
    kept.addAll(answers.subList(first, answers.size()));
    answers = kept;
    numbers = Arrays.copyOfRange(numbers, first, first + capacity);
    first = 0;
  }
}
