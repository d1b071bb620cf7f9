package io.pekkoraft.simulated;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import io.pekkoraft.replicated.Command;
import io.pekkoraft.replicated.Handlers;
import io.pekkoraft.replicated.Replicated;
import io.pekkoraft.replicated.Update;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;

/**
 * A state for randomized tests, whose commands create collections of many kinds. All handlers are
 * deterministic.
 */
final class DrawnState extends Replicated<DrawnState.Parts> {

  /** The test binds this marker interface to a serializer. */
  interface Stored {}

  enum Part {
    HASH_SET(true),
    HASH_MAP(true),
    LINKED_MAP(true),
    DEQUE(true),
    IMMUTABLE(true),
    SHAPES(true),
    LINKED_SET(false),
    TREE_SET(false),
    TREE_MAP(false),
    PRIORITY_QUEUE(false),
    SHARED_LIST(false),
    UNTYPED_NUMBER(false),
    CUT_TEXT(false);

    final boolean survivesJackson;

    Part(boolean survivesJackson) {
      this.survivesJackson = survivesJackson;
    }
  }

  @JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
  @JsonSubTypes({@JsonSubTypes.Type(Dot.class), @JsonSubTypes.Type(Label.class)})
  sealed interface Shape {}

  record Dot(long at) implements Shape {}

  record Label(String text, List<String> tags) implements Shape {}

  record Parts(
      Map<Part, Set<String>> sets,
      Map<Part, Map<String, Long>> maps,
      Map<Part, Queue<String>> queues,
      Map<String, List<String>> lists,
      List<Shape> shapes,
      Map<Part, Object> values)
      implements Stored {}

  /** Adds a word to a part, and then removes the part's first word if {@code takes} is set. */
  record Step(Part part, String word, boolean takes) implements Command<String>, Stored {}

  DrawnState() {
    super(ThreeMembers.GROUP);
  }

  @Override
  protected Parts emptyState() {
    return new Parts(
        new HashMap<>(),
        new HashMap<>(),
        new HashMap<>(),
        new HashMap<>(),
        new ArrayList<>(),
        new HashMap<>());
  }

  @Override
  protected Handlers<Parts> handlers() {
    return newHandlers().onCommand(Step.class, (state, step) -> Update.of(state, run(state, step)));
  }

  static String run(Parts state, Step step) {
    return switch (step.part()) {
      case HASH_SET -> ofSet(state, step, HashSet::new);
      case LINKED_SET -> ofSet(state, step, LinkedHashSet::new);
      case TREE_SET -> ofSet(state, step, TreeSet::new);
      case HASH_MAP -> ofMap(state, step, HashMap::new);
      case LINKED_MAP -> ofMap(state, step, LinkedHashMap::new);
      case TREE_MAP -> ofMap(state, step, TreeMap::new);
      case DEQUE -> ofQueue(state, step, ArrayDeque::new);
      case PRIORITY_QUEUE -> ofQueue(state, step, PriorityQueue::new);
      case IMMUTABLE -> {
        List<String> shared = List.of(step.word(), "\uD83D\uDE00");
        state.lists().put("one", shared);
        state.sets().put(step.part(), Set.of(step.word(), "x"));
        state.maps().put(step.part(), Map.copyOf(Map.of(step.word(), 1L, "x", 2L)));
        yield String.valueOf(state.lists().put("other", shared));
      }
      case SHAPES -> {
        Shape shape =
            step.takes()
                ? new Dot(step.word().hashCode())
                : new Label(step.word(), new ArrayList<>(List.of("a")));
        state.shapes().addAll(List.of(shape, shape));
        yield state.shapes().remove(0).toString();
      }
      case SHARED_LIST -> {
        List<String> left = state.lists().computeIfAbsent("left", any -> new ArrayList<>());
        left.add(step.word());
        yield state.lists().computeIfAbsent("right", any -> left).toString();
      }
      case UNTYPED_NUMBER -> "" + (state.values().put(step.part(), 7L) instanceof Long);
      case CUT_TEXT -> {
        String text = (step.word() + "\uD83D\uDE00").substring(0, step.takes() ? 3 : 4);
        yield "" + String.valueOf(state.values().put(step.part(), text)).hashCode();
      }
    };
  }

  private static String ofSet(Parts state, Step step, Supplier<Set<String>> empty) {
    Set<String> set = state.sets().computeIfAbsent(step.part(), any -> empty.get());
    set.add(step.word());
    return take(set, step);
  }

  private static String ofMap(Parts state, Step step, Supplier<Map<String, Long>> empty) {
    Map<String, Long> map = state.maps().computeIfAbsent(step.part(), any -> empty.get());
    map.merge(step.word(), 1L, Long::sum);
    return take(map.keySet(), step);
  }

  private static String ofQueue(Parts state, Step step, Supplier<Queue<String>> empty) {
    Queue<String> queue = state.queues().computeIfAbsent(step.part(), any -> empty.get());
    queue.add(step.word());
    return step.takes() ? queue.remove() : "" + queue.size();
  }

  private static String take(Collection<String> words, Step step) {
    if (!step.takes()) {
      return "" + words.size();
    }
    boolean hasOrder = step.part() != Part.HASH_SET && step.part() != Part.HASH_MAP;
    String first = (hasOrder ? words : new TreeSet<>(words)).iterator().next();
    words.remove(first);
    return first;
  }
}
