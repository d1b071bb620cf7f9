package io.pekkoraft.testkit.search;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The period of faults that a test starts by calling {@code faults}, either on a simulated group or
 * on simulated actor systems. Each of these two test kits defines its kinds of faults, and names
 * each with a verb such as {@code cut}. Random faults begin and end through this class, which
 * records each as a {@link ScriptStep} with its members and times. Replaying those steps causes the
 * same faults at the same times, without drawing random numbers.
 */
public final class FaultPeriod {
  public static final String CUT = "cut";
  public static final String PAUSE = "pause";
  public static final String ISOLATE = "isolate";

  private static final long SECOND = 1_000_000_000L;
  private static final long LONG_PERIOD = 60 * SECOND;
  private static final long BEFORE_OUTAGE = 4 * SECOND;
  private static final long OUTAGE = 15 * SECOND;

  /**
   * The action that begins or ends a fault. It acts on a member, on the two members of a link, or
   * on no particular member.
   */
  @FunctionalInterface
  public interface Effect {
    Effect NONE = (members, step) -> {};

    void apply(List<String> members, ScriptStep step);
  }

  private record Verb(int members, Effect begin, Effect end) {}

  private final Choices choices;
  private final long lengthNanos;
  private final long beganNanos;
  private final BiConsumer<Long, Runnable> scheduler;
  private final Map<String, Verb> verbs = new TreeMap<>();
  private final List<Choice> taken = new ArrayList<>();

  /** The indexes in {@code taken} of the random faults that have not ended, by verb and target. */
  private final Map<String, List<Integer>> open = new HashMap<>();

  private final Map<String, Integer> played = new TreeMap<>();
  private int call;
  private boolean over;

  /**
   * @param scheduler runs an action after some nanoseconds of virtual time
   */
  public FaultPeriod(Choices choices, Duration length, BiConsumer<Long, Runnable> scheduler) {
    this.choices = choices;
    this.lengthNanos = length.toNanos();
    this.beganNanos = choices.story().nowNanos();
    this.scheduler = scheduler;
    define(
        ISOLATE,
        1,
        (on, step) -> onLinksOf(on.get(0), verb(CUT).begin(), step),
        (on, step) -> onLinksOf(on.get(0), verb(CUT).end(), step));
  }

  /**
   * Defines a fault. Each kit has to define {@link #CUT} and {@link #PAUSE}.
   *
   * @param members how many members the fault acts on: 1 for a member, 2 for a link, and 0 if it
   *     has no target
   */
  public void define(String verb, int members, Effect begin, Effect end) {
    verbs.put(verb, new Verb(members, begin, end));
  }

  private Verb verb(String name) {
    return Objects.requireNonNull(verbs.get(name));
  }

  private void onLinksOf(String member, Effect effect, ScriptStep step) {
    links().stream()
        .map(ScriptStep::ends)
        .filter(ends -> ends.contains(member))
        .forEach(ends -> effect.apply(ends, step));
  }

  private List<String> links() {
    List<String> members = choices.members();
    return members.stream()
        .flatMap(from -> members.stream().filter(to -> !to.equals(from)).map(to -> link(from, to)))
        .toList();
  }

  public static String link(String from, String to) {
    return from + ScriptStep.ARROW + to;
  }

  // --- planned faults

  /**
   * Schedules the faults that are known in advance.
   *
   * @param script the test's own steps, or null to leave the faults to the kit
   * @return the delay before random faults may begin, or {@link Long#MAX_VALUE} if there must be no
   *     random faults
   */
  public long start(@Nullable String script, long seed) {
    choices.story().calmStep("faults for " + Story.seconds(lengthNanos));
    List<ScriptStep> given;
    if (script == null) {
      String length =
          lengthNanos % SECOND == 0
              ? "ofSeconds(" + lengthNanos / SECOND
              : "ofNanos(" + lengthNanos + "L";
      call = choices.call("cluster.faults(Duration." + length + "), ", this::steps);
      given = choices.given(call);
      if (lengthNanos >= LONG_PERIOD) {
        choices
            .members()
            .forEach(member ->
                outagesOf(member, BEFORE_OUTAGE).forEach(step -> choices.offer(call, step)));
      }
    } else {
      given = ScriptStep.parseAll(script);
      given.forEach(this::validate);
    }
    List<ScriptStep> planned = given == null ? outages(seed) : given;
    planned.forEach(this::schedule);
    return given == null ? planned.size() * (BEFORE_OUTAGE + OUTAGE) : Long.MAX_VALUE;
  }

  /**
   * Returns the long outages that open the period. There are none unless the period lasts at least
   * a minute and the seed is even. During such an outage a process can lose its session, or fall so
   * far behind that it needs a snapshot. Random faults rarely cause that, because the next crash or
   * repair comes too soon.
   */
  private List<ScriptStep> outages(long seed) {
    List<ScriptStep> outages = new ArrayList<>();
    if (lengthNanos >= LONG_PERIOD && seed % 2 == 0) {
      List<String> members = choices.members();
      long turn = BEFORE_OUTAGE + OUTAGE;
      for (int i = 0; i < Math.min(members.size(), lengthNanos / turn); i++) {
        String member = members.get(Math.floorMod(seed / 2 + i, members.size()));
        outages.add(
            outagesOf(member, i * turn + BEFORE_OUTAGE).get(Math.floorMod(seed / 2 - 1, 3)));
      }
    }
    return outages;
  }

  /**
   * Returns three kinds of outage for a member: isolation, a pause, and a cut of its incoming
   * links. In the third kind, the member's requests still take effect, but it gets no replies.
   */
  private List<ScriptStep> outagesOf(String member, long atNanos) {
    List<String> incoming =
        links().stream().filter(link -> link.endsWith(link("", member))).toList();
    return List.of(
        new ScriptStep(atNanos, OUTAGE, ISOLATE, List.of(member)),
        new ScriptStep(atNanos, OUTAGE, PAUSE, List.of(member)),
        new ScriptStep(atNanos, OUTAGE, CUT, incoming));
  }

  private void validate(ScriptStep step) {
    if (step.atNanos() == ScriptStep.NONE) {
      throw step.invalid("must have the form \"at 1.5 s for 3 s: crash a\"");
    }
    if (step.atNanos() > lengthNanos) {
      throw step.invalid("begins after the faults have ended, at " + Story.seconds(lengthNanos));
    }
    if (!verbs.containsKey(step.verb())) {
      throw step.invalid("names no fault; the faults are " + verbs.keySet());
    }
    int members = verb(step.verb()).members();
    List<String> allowed = members == 2 ? links() : members == 1 ? choices.members() : List.of();
    List<String> targets = choices.byName(step).targets();
    if (!allowed.containsAll(targets) || (members == 1 && targets.isEmpty())) {
      throw step.invalid(members == 0 ? "must name no member" : "must name some of " + allowed);
    }
  }

  private void schedule(ScriptStep step) {
    Verb verb = verb(step.verb());
    AtomicReference<ScriptStep> named = new AtomicReference<>(step);
    at(
        step.atNanos(),
        () -> {
          ScriptStep now = choices.byName(step);
          named.set(now);
          taken.add(new Choice(call, now, choices.ranking()));
          played.merge(step.verb(), 1, Integer::sum);
          choices.story().step(now.action());
          apply(verb.begin(), now);
        });
    // A fault without a length is scheduled to end with the period. It cannot be left to the
    // caller, because the period cannot finish while a process is paused in the middle of a
    // handler.
    at(
        step.forNanos() == ScriptStep.NONE ? lengthNanos + 1 : step.atNanos() + step.forNanos(),
        () -> {
          ScriptStep begun = Objects.requireNonNull(named.get());
          choices.story().calmStep("end of " + begun.action());
          apply(verb.end(), begun);
        });
  }

  private void at(long nanos, Runnable action) {
    if (nanos == 0) {
      action.run();
    } else {
      scheduler.accept(
          nanos,
          () -> {
            if (!over) {
              action.run();
            }
          });
    }
  }

  /** Applies an effect to each target. A link fault without targets applies to all links. */
  private void apply(Effect effect, ScriptStep step) {
    if (verb(step.verb()).members() == 0) {
      effect.apply(List.of(), step);
    } else {
      (step.targets().isEmpty() ? links() : step.targets())
          .forEach(target -> effect.apply(ScriptStep.ends(target), step));
    }
  }

  /** Returns how many of the planned faults have begun, by verb. */
  public Map<String, Integer> played() {
    return played;
  }

  // --- random faults

  /**
   * Begins a fault now. {@code words} holds at most one target (a member or a link) and any {@code
   * name=value} pairs.
   */
  public void begin(String verb, String... words) {
    ScriptStep step = new ScriptStep(elapsedNanos(), ScriptStep.NONE, verb, List.of(words));
    if (!over) {
      open.computeIfAbsent(verb + step.targets(), key -> new ArrayList<>()).add(taken.size());
      boolean continues = !taken.isEmpty() && isSameFault(taken.get(taken.size() - 1).step(), step);
      if (continues) {
        choices.story().extend(String.join(" ", step.targets()));
      } else {
        choices.story().event(step.with(step.targets()).action());
      }
      taken.add(new Choice(call, step, choices.ranking()));
    }
    apply(verb(verb).begin(), step);
  }

  /** Ends a fault now. */
  public void end(String verb, String target) {
    ended(verb, target);
    apply(verb(verb).end(), new ScriptStep(elapsedNanos(), 0, verb, List.of(target)));
  }

  /** Records the end of a fault that the caller ends itself. */
  public void ended(String verb, String target) {
    List<Integer> indexes = open.remove(verb + List.of(target));
    if (indexes != null && !over) {
      choices.story().event("end of " + verb + " " + target);
      for (int index : indexes) {
        ScriptStep step = taken.get(index).step();
        taken.set(
            index,
            taken.get(index).with(step.during(step.atNanos(), elapsedNanos() - step.atNanos())));
      }
    }
  }

  /** Records the end of all cuts. */
  public void healed() {
    links().forEach(link -> ended(CUT, link));
  }

  private long elapsedNanos() {
    return choices.story().nowNanos() - beganNanos;
  }

  /** Ends the period. The caller then ends the faults that remain. */
  public void finish() {
    over = true;
    choices.story().calmStep("end of all faults");
  }

  /**
   * Returns the steps so far. Consecutive steps that differ only in their targets are merged into
   * one.
   */
  private List<Choice> steps() {
    List<Choice> steps = new ArrayList<>();
    for (Choice choice : taken) {
      ScriptStep step = choice.step();
      int last = steps.size() - 1;
      if (last >= 0 && isSameFault(steps.get(last).step(), step)) {
        List<String> targets = new ArrayList<>(steps.remove(last).step().targets());
        targets.addAll(step.targets());
        step = step.withTargets(targets.equals(links()) ? List.of() : targets);
      }
      steps.add(choice.with(step));
    }
    return steps;
  }

  private static boolean isSameFault(ScriptStep one, ScriptStep other) {
    return !one.targets().isEmpty()
        && !other.targets().isEmpty()
        && one.withTargets(other.targets()).equals(other);
  }
}
