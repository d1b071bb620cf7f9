package io.pekkoraft.testkit.search;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Delivers the messages that a test has held back, and runs the test's actions between the
 * deliveries. Each run of the test uses one <em>order</em> of these steps, which an {@link
 * OrderTree} or a script chooses.
 */
public final class OrderDelivery {
  /** The virtual time between two steps, during which the first step can take effect. */
  public static final Duration GAP = Duration.ofMillis(10);

  static final String RUN = "run";
  private static final String DELIVER = "deliver";
  private static final String COPY = "copy";
  private static final String LOSE = "lose";
  private static final int MOST_STEPS = 500;

  /** Matches the commands that a step names after its message. */
  private static final Pattern COMMANDS = Pattern.compile(" \\(.*");

  /**
   * A message that the test holds back, in a simulated group or between simulated actor systems.
   *
   * @param identity an object that identifies the message for as long as it is held
   * @param name the message's class and its link, as in {@code Heartbeat a->b}
   * @param commands describes the commands in the message, or returns an empty string. The text
   *     does not identify a step, because a command may contain a new id in each run
   * @param route a key that is the same for all messages from one process to one recipient
   */
  public record Message(
      Object identity,
      String name,
      Supplier<String> commands,
      String route,
      Runnable deliver,
      Runnable copy,
      Runnable lose) {}

  private final Choices choices;
  private final Supplier<List<Message>> held;
  private final Runnable elapseGap;
  private final Runnable endHolds;
  private final Map<String, Runnable> actions = new LinkedHashMap<>();
  private final Set<String> fates = new LinkedHashSet<>(List.of(DELIVER));
  private final IdentityHashMap<Object, String> names = new IdentityHashMap<>();
  private final Map<String, Integer> namesakes = new HashMap<>();
  private final List<String> done = new ArrayList<>();
  private final List<String> described = new ArrayList<>();
  private final List<Choice> taken = new ArrayList<>();
  private int call;
  private int limit;
  private boolean begun;
  private boolean mayOvertake = true;

  /**
   * @param held returns the messages that are held now, oldest first
   * @param limit the maximum number of orders to try, unless the test sets another limit
   */
  public OrderDelivery(
      Choices choices,
      Supplier<List<Message>> held,
      Runnable elapseGap,
      Runnable endHolds,
      int limit) {
    this.choices = choices;
    this.held = held;
    this.elapseGap = elapseGap;
    this.endHolds = endHolds;
    this.limit = limit;
    choices.setOrdersPending(true);
  }

  public void allowLoss() {
    fates.add(LOSE);
  }

  public void allowCopies() {
    fates.add(COPY);
  }

  public void forbidOvertaking() {
    mayOvertake = false;
  }

  public void limit(int orders) {
    if (orders < 1) {
      throw new IllegalArgumentException("the number of orders must be at least 1, not " + orders);
    }
    limit = orders;
  }

  public void add(String name, Runnable action) {
    if (name.isBlank()
        || actions.putIfAbsent(ScriptStep.parse(RUN + " " + name).action(), action) != null) {
      throw new IllegalArgumentException(
          "each action needs a name of its own, but \"" + name + "\" is blank or taken");
    }
  }

  /**
   * Performs the steps of one order, and returns their descriptions.
   *
   * @param script the steps to take first, or null to let the {@link OrderTree} choose the order
   */
  public List<String> run(@Nullable String script) {
    if (begun) {
      throw new IllegalStateException(
          "this order has already run; hold messages and call inEveryOrder again");
    }
    begun = true;
    choices.setOrdersPending(false);
    elapseGap.run();
    if (script == null) {
      call = choices.call(".run(", () -> taken);
    }
    List<ScriptStep> given = script == null ? choices.given(call) : ScriptStep.parseAll(script);
    List<ScriptStep> left = List.of();
    if (given == null) {
      search(choices.orders());
    } else {
      left = replay(given);
    }
    endHolds.run();
    left.forEach(this::skip);
    return List.copyOf(described);
  }

  /**
   * Takes the steps that the tree chooses. As soon as a message is held, the tree decides whether
   * it will be delivered, copied or lost. A loss is carried out at once, because its position in
   * the order makes no difference.
   */
  private void search(OrderTree orders) {
    orders.allow(limit);
    Map<String, String> nextStep = new HashMap<>();
    while (true) {
      for (String name : messages().keySet()) {
        if (!nextStep.containsKey(name)) {
          List<String> options = fates.stream().map(verb -> verb + " " + name).toList();
          String fate =
              options.get(
                  options.size() == 1 ? 0 : orders.chooseFate(options, choices.story().nowNanos()));
          nextStep.put(name, fate);
          if (fate.startsWith(LOSE)) {
            take(fate);
          }
        }
      }
      List<String> options = new ArrayList<>();
      for (String name : deliverable()) {
        options.add(done.contains(COPY + " " + name) ? DELIVER + " " + name : nextStep.get(name));
      }
      options.addAll(actions.keySet());
      if (options.isEmpty()) {
        break;
      }
      take(options.get(orders.chooseStep(options, choices.story().nowNanos())));
    }
    if (names.isEmpty() && orders.runs() == 0) {
      throw new OrderTree.Unsearchable(
          "The test holds no message, so there is no order to try.\n"
              + "Call hold before the messages are sent, and wait until they are held. Only"
              + " messages between processes can be held, and those to a"
              + " singleton.");
    }
  }

  /**
   * Takes the given steps, and then delivers the remaining messages and runs the remaining actions
   * in their original order. To shrink a failure, the kit replays subsets of the failed order's
   * steps. Each subset expands in this way to a complete order that the search could have chosen. A
   * correct program passes with that order, so shrinking cannot cause a false failure.
   *
   * @return the steps that were never possible
   */
  private List<ScriptStep> replay(List<ScriptStep> given) {
    List<ScriptStep> waiting = new ArrayList<>(given);
    for (List<String> rest = possible(DELIVER); !rest.isEmpty(); rest = possible(DELIVER)) {
      if (!takeFirstPossible(waiting)) {
        perform(rest.get(0));
      }
    }
    return waiting;
  }

  /**
   * Skips a step that was never possible. A corrected program may send fewer messages, and another
   * seed may keep a message within one process. But a step that could match in no run is refused,
   * because a regression test with a misspelled or outdated name would test nothing.
   */
  private void skip(ScriptStep step) {
    List<String> words = choices.byName(step).words();
    boolean couldMatch =
        List.of(DELIVER, COPY, LOSE).contains(step.verb())
            && words.size() > 1
            && choices.members().containsAll(ScriptStep.ends(words.get(1)))
            && Stream.concat(names.values().stream(), choices.oversights().unordered().stream())
                .anyMatch(message -> message.startsWith(words.get(0) + " "));
    if (!couldMatch) {
      throw step.invalid(
          "was never possible; the steps were "
              + done
              + ". Correct its names, or remove it if the program no longer sends that message");
    }
    choices.oversights().note("the step \"" + step + "\" found no held message, and was skipped");
  }

  /**
   * Takes the first waiting step that is possible now. A step that is not possible yet stays in the
   * list. Its message may still come, because a program whose bug has been fixed may send messages
   * in another order.
   */
  private boolean takeFirstPossible(List<ScriptStep> waiting) {
    for (int i = 0; i < waiting.size(); i++) {
      String step = closest(choices.byName(waiting.get(i)));
      if (step != null) {
        waiting.remove(i);
        take(step);
        return true;
      }
    }
    return false;
  }

  private List<String> possible(String verb) {
    Collection<String> messages = verb.equals(LOSE) ? messages().keySet() : deliverable();
    return Stream.concat(
            messages.stream().map(name -> verb + " " + name), actions.keySet().stream())
        .toList();
  }

  /**
   * Returns the step itself if it is possible. Otherwise returns a possible step that differs only
   * in the receiver, only in the sender, or in both, because another seed may have placed the
   * leader or a singleton in another process. The result is null if no such step is possible.
   */
  private @Nullable String closest(ScriptStep step) {
    List<String> possible =
        possible(List.of(COPY, LOSE).contains(step.verb()) ? step.verb() : DELIVER);
    String wanted =
        step.verb().equals(RUN)
            ? step.toString()
            : COMMANDS.matcher(step.toString()).replaceAll("");
    String member = "(" + String.join("|", choices.members()) + ")\\b";
    String sender = " " + member + ScriptStep.ARROW;
    for (String ignored : List.of("$", ScriptStep.ARROW + member, sender, sender + member)) {
      for (String candidate : possible) {
        if (candidate.replaceFirst(ignored, "*").equals(wanted.replaceFirst(ignored, "*"))) {
          return candidate;
        }
      }
    }
    return null;
  }

  private Map<String, Message> messages() {
    Map<String, Message> messages = new LinkedHashMap<>();
    for (Message message : held.get()) {
      messages.put(
          names.computeIfAbsent(message.identity(), first -> numbered(message.name())), message);
    }
    return messages;
  }

  /** Returns the names of the messages that may arrive next. */
  private List<String> deliverable() {
    Set<String> routes = new HashSet<>();
    List<String> next = new ArrayList<>();
    messages()
        .forEach((name, message) -> {
          if (routes.add(message.route()) || mayOvertake) {
            next.add(name);
          }
        });
    return next;
  }

  private String numbered(String name) {
    int number = namesakes.merge(name, 1, Integer::sum);
    return number == 1 ? name : name + " #" + number;
  }

  private void take(String step) {
    taken.add(new Choice(call, ScriptStep.parse(withCommands(step)), choices.ranking()));
    perform(step);
  }

  private String withCommands(String step) {
    String commands = actions.containsKey(step) ? "" : messageOf(step).commands().get();
    return commands.isEmpty() ? step : step + " (" + commands + ")";
  }

  private Message messageOf(String step) {
    return Objects.requireNonNull(messages().get(step.substring(step.indexOf(' ') + 1)));
  }

  private void perform(String step) {
    if (done.size() == MOST_STEPS) {
      throw new OrderTree.Unsearchable(
          "An order has more than "
              + MOST_STEPS
              + " steps. Hold fewer messages, or end the hold"
              + " before inEveryOrder, so that new messages do not join the order.");
    }
    done.add(step);
    described.add(withCommands(step));
    Runnable action = actions.remove(step);
    if (action != null) {
      choices.story().step(step);
      action.run();
    } else {
      Message message = messageOf(step);
      choices.story().markNextStep(step.contains(" #") ? step.substring(step.indexOf(" #")) : "");
      if (step.startsWith(LOSE)) {
        message.lose().run();
        return;
      }
      (step.startsWith(COPY) ? message.copy() : message.deliver()).run();
    }
    elapseGap.run();
  }
}
