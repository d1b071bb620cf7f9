package io.pekkoraft.testkit.purity;

import static io.pekkoraft.testkit.purity.HandlerPurity.finding;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.replicated.Command;
import io.pekkoraft.replicated.HandlerContext;
import io.pekkoraft.replicated.Handlers;
import io.pekkoraft.replicated.Query;
import io.pekkoraft.replicated.Replicated;
import io.pekkoraft.replicated.Update;
import java.text.MessageFormat;
import java.time.Clock;
import java.time.DayOfWeek;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.LocalDate;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Date;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** No handler of this class is ever run. */
@SuppressWarnings({ // the handlers make these mistakes on purpose
  "StringCaseLocaleUsage",
  "JavaUtilDate",
  "JavaTimeDefaultTimeZone"
})
class HandlerPurityTest {
  private static final Logger LOG = LoggerFactory.getLogger(HandlerPurityTest.class);
  private static final AtomicLong SLOWEST = new AtomicLong();
  private static final Map<Job, AtomicLong> NANOS = new HashMap<>();
  private static final Set<String> WORKERS = Set.of("ann", "bob", "cy");
  private static final String PROCESS = UUID.randomUUID().toString();
  private static final Random DICE = new Random();

  record Job(String id, DayOfWeek day, Instant due) implements Command<Object> {
    Job(String id) {
      this(id, DayOfWeek.MONDAY, Instant.now());
    }

    boolean isLate() {
      return due.isBefore(Instant.now());
    }
  }

  static final class Stamped {
    final Instant at;

    Stamped(@Nullable Instant at) {
      this.at = at == null ? Instant.now() : at;
    }
  }

  record Jobs(Map<String, Job> byId, List<String> lines) {
    Jobs with(Job job) {
      Map<String, Job> next = new HashMap<>(byId);
      next.put(job.id(), job);
      return new Jobs(Map.copyOf(next), lines);
    }
  }

  private static final Jobs EMPTY = new Jobs(Map.of(), List.of());

  private static void assertImpure(String origin, Replicated<?> definition) {
    assertThat(finding(definition)).hasValueSatisfying(text -> assertThat(text).contains(origin));
  }

  private static void assertPure(Replicated<?> definition) {
    assertThat(finding(definition)).isEmpty();
  }

  private static Jobs noting(Jobs jobs, Object line) {
    return new Jobs(jobs.byId(), List.of(String.valueOf(line)));
  }

  @Test
  void a_finding_names_the_handler_the_call_its_line_and_a_remedy() {
    assertThat(
            finding(
                    Replicated.of(
                        "jobs",
                        EMPTY,
                        Job.class,
                        (jobs, job) -> job.isLate() ? jobs : jobs.with(job)))
                .orElseThrow())
        .matches(
            "the handler of Job depends on a clock, through Instant.now\\(\\) at"
                + " .*Job.isLate\\(HandlerPurityTest.java:\\d+\\).*HandlerContext.*");
  }

  @Test
  void a_clock_is_found_in_a_change_in_place_and_in_a_refusal() {
    assertImpure(
        "Instant.now()",
        Replicated.of(
            "jobs",
            EMPTY,
            Job.class,
            (jobs, _) -> {
              jobs.byId().values().removeIf(Job::isLate);
              return jobs;
            }));
    assertImpure(
        "Instant.now()",
        Replicated.of(
            "jobs",
            EMPTY,
            Job.class,
            (jobs, job) -> {
              if (job.isLate()) {
                jobs.lines().clear();
              }
              return jobs;
            }));
    assertImpure(
        "Instant.now()",
        Replicated.of(
            "jobs",
            EMPTY,
            Job.class,
            (jobs, job) -> {
              if (job.isLate()) {
                throw new IllegalArgumentException("late");
              }
              return jobs;
            }));
    assertImpure(
        "Instant.now()",
        Replicated.of("jobs", EMPTY, Job.class, (jobs, job) -> jobs.with(new Job(job.id()))));
    assertImpure(
        "Instant.now()",
        Replicated.of("jobs", EMPTY, Job.class, (jobs, _) -> noting(jobs, new Stamped(null).at)));
    assertImpure(
        "Instant.now()",
        Replicated.of(
            "jobs",
            EMPTY,
            Job.class,
            (jobs, _) -> noting(jobs, jobs.byId().values().stream().filter(Job::isLate).count())));
  }

  @Test
  void a_clock_may_feed_a_log_line_or_a_metric() {
    assertPure(
        Replicated.of(
            "jobs",
            EMPTY,
            Job.class,
            (jobs, job) -> {
              long began = System.nanoTime();
              try {
                if (job.isLate()) {
                  LOG.warn(
                      "{} is late by {}",
                      noting(jobs, job),
                      Duration.between(job.due(), Instant.now()));
                }
                jobs.lines().forEach(line -> LOG.debug("{} at {}", line, began));
                return jobs.with(job);
              } finally {
                SLOWEST.accumulateAndGet(System.nanoTime() - began, Math::max);
                NANOS
                    .computeIfAbsent(job, _ -> new AtomicLong())
                    .addAndGet(System.nanoTime() - began);
              }
            }));
  }

  @Test
  void a_default_that_only_senders_get_is_allowed() {
    assertPure(Replicated.of("jobs", EMPTY, Job.class, Jobs::with));
    assertPure(
        Replicated.of(
            "jobs", EMPTY, Job.class, (jobs, job) -> noting(jobs, new Stamped(job.due()).at)));
  }

  @Test
  void random_numbers_are_found_unless_the_command_seeds_them() {
    assertImpure(
        "UUID.randomUUID()",
        Replicated.of("jobs", EMPTY, Job.class, (jobs, _) -> noting(jobs, UUID.randomUUID())));
    assertImpure(
        "UUID.randomUUID()",
        Replicated.of("jobs", EMPTY, Job.class, (jobs, _) -> noting(jobs, PROCESS)));
    assertImpure(
        "new Random()",
        Replicated.of("jobs", EMPTY, Job.class, (jobs, _) -> noting(jobs, DICE.nextInt())));
    assertImpure(
        "Collections.shuffle",
        Replicated.of(
            "jobs",
            EMPTY,
            Job.class,
            (jobs, _) -> {
              Collections.shuffle(jobs.lines());
              return jobs;
            }));
    assertPure(
        Replicated.of(
            "jobs",
            EMPTY,
            Job.class,
            (jobs, job) -> noting(jobs, new Random(job.id().hashCode()).nextInt())));
  }

  @Test
  void the_default_locale_and_zone_are_found() {
    assertImpure(
        "String.toUpperCase()",
        Replicated.of(
            "jobs", EMPTY, Job.class, (jobs, job) -> noting(jobs, job.id().toUpperCase())));
    assertImpure(
        "String.formatted",
        Replicated.of("jobs", EMPTY, Job.class, (jobs, _) -> noting(jobs, "%.2f".formatted(0.5))));
    assertImpure(
        "ZoneId.systemDefault()",
        Replicated.of(
            "jobs",
            EMPTY,
            Job.class,
            (jobs, job) -> noting(jobs, job.due().atZone(ZoneId.systemDefault()))));
    assertImpure(
        "DateTimeFormatter.ofPattern",
        Replicated.of(
            "jobs",
            EMPTY,
            Job.class,
            (jobs, job) -> noting(jobs, DateTimeFormatter.ofPattern("EEE").format(job.day()))));
    assertPure(
        Replicated.of(
            "jobs",
            EMPTY,
            Job.class,
            (jobs, job) ->
                noting(
                    jobs,
                    "%s has 100%% of %d".formatted(job.id().toUpperCase(Locale.ROOT), 1)
                        + String.format(Locale.ROOT, "%.2f", 0.5)
                        + DateTimeFormatter.ofPattern("HH 'at' mm")
                            .format(job.due().atZone(ZoneOffset.UTC))
                        + DateTimeFormatter.ofPattern("EEE")
                            .withLocale(Locale.ROOT)
                            .format(job.day()))));
  }

  @Test
  void an_identity_hash_code_is_found() {
    assertImpure(
        "identity hash",
        Replicated.of("jobs", EMPTY, Job.class, (jobs, job) -> noting(jobs, job.day().hashCode())));
    assertImpure(
        "identity hash",
        Replicated.of(
            "jobs",
            EMPTY,
            Job.class,
            (jobs, job) -> noting(jobs, Objects.hash(job.id(), job.day()))));
    assertImpure(
        "identity hash",
        Replicated.of("jobs", EMPTY, Job.class, (jobs, job) -> noting(jobs, job.hashCode())));
    assertImpure(
        "order",
        Replicated.of(
            "jobs",
            EMPTY,
            Job.class,
            (jobs, job) -> {
              Set<DayOfWeek> days = new HashSet<>();
              days.add(job.day());
              return noting(jobs, List.copyOf(days));
            }));
    assertPure(
        Replicated.of(
            "jobs",
            EMPTY,
            Job.class,
            (jobs, job) -> noting(jobs, Objects.hash(job.id(), job.day().name()))));
  }

  @Test
  void an_element_that_is_chosen_by_the_order_of_a_set_is_found() {
    assertImpure(
        "Set.of",
        Replicated.of(
            "jobs", EMPTY, Job.class, (jobs, _) -> noting(jobs, WORKERS.iterator().next())));
    assertImpure(
        "Set.of",
        Replicated.of(
            "jobs",
            EMPTY,
            Job.class,
            (jobs, _) -> {
              for (String worker : WORKERS) {
                if (!jobs.byId().containsKey(worker)) {
                  return noting(jobs, worker);
                }
              }
              return jobs;
            }));
    assertImpure(
        "Map.copyOf",
        Replicated.of(
            "jobs",
            EMPTY,
            Job.class,
            (jobs, job) ->
                jobs.byId().values().stream()
                    .filter(one -> one.due().isBefore(job.due()))
                    .findFirst()
                    .map(first -> noting(jobs, first.id()))
                    .orElse(jobs.with(job))));
  }

  @Test
  void a_list_or_text_in_the_order_of_a_set_is_found() {
    assertImpure(
        "Set.of",
        Replicated.of(
            "jobs",
            EMPTY,
            Job.class,
            (jobs, _) -> new Jobs(jobs.byId(), new ArrayList<>(WORKERS))));
    assertImpure(
        "Set.of",
        Replicated.of(
            "jobs",
            EMPTY,
            Job.class,
            (jobs, _) -> new Jobs(jobs.byId(), WORKERS.stream().map(String::trim).toList())));
    assertImpure(
        "Set.of",
        Replicated.of(
            "jobs", EMPTY, Job.class, (jobs, _) -> noting(jobs, String.join(",", WORKERS))));
    assertImpure(
        "Set.of",
        Replicated.of(
            "jobs",
            EMPTY,
            Job.class,
            (jobs, _) -> noting(jobs, WORKERS.stream().collect(Collectors.joining()))));
    assertImpure(
        "Set.of",
        Replicated.of(
            "jobs",
            EMPTY,
            Job.class,
            (jobs, _) -> {
              List<String> all = new ArrayList<>();
              for (String worker : WORKERS) {
                all.add(worker + "!");
              }
              return new Jobs(jobs.byId(), all);
            }));
  }

  @Test
  void a_set_may_be_searched_summed_copied_and_sorted() {
    assertPure(
        Replicated.of(
            "jobs",
            EMPTY,
            Job.class,
            (jobs, job) -> WORKERS.contains(job.id()) ? jobs.with(job) : jobs));
    assertPure(
        Replicated.of(
            "jobs",
            EMPTY,
            Job.class,
            (jobs, _) -> new Jobs(jobs.byId(), WORKERS.stream().sorted().toList())));
    assertPure(
        Replicated.of(
            "jobs",
            EMPTY,
            Job.class,
            (jobs, _) -> new Jobs(jobs.byId(), List.copyOf(new TreeSet<>(WORKERS)))));
    assertPure(
        Replicated.of(
            "jobs",
            EMPTY,
            Job.class,
            (jobs, _) -> {
              List<String> all = new ArrayList<>(WORKERS);
              Collections.sort(all);
              return new Jobs(jobs.byId(), List.copyOf(all));
            }));
    assertPure(
        Replicated.of(
            "jobs",
            EMPTY,
            Job.class,
            (jobs, job) -> {
              int sum = 0;
              for (String worker : WORKERS) {
                sum += worker.length();
              }
              String id = job.id();
              return noting(jobs, id + sum);
            }));
    assertPure(
        Replicated.of(
            "jobs",
            EMPTY,
            Job.class,
            (jobs, job) ->
                noting(
                    jobs.with(job),
                    jobs.byId().values().stream()
                        .filter(one -> one.id().equals(job.id()))
                        .findFirst())));
    assertPure(
        Replicated.of(
            "jobs",
            EMPTY,
            Job.class,
            (jobs, job) -> {
              if (!WORKERS.contains(job.id())) {
                throw new IllegalArgumentException("not one of " + WORKERS);
              }
              return jobs;
            }));
    assertPure(
        Replicated.of(
            "jobs",
            EMPTY,
            Job.class,
            (jobs, job) -> {
              List<String> late = new ArrayList<>();
              for (Job one : jobs.byId().values()) {
                if (one.due().isBefore(job.due())) {
                  late.add(one.id());
                }
              }
              late.forEach(jobs.byId()::remove);
              return noting(jobs.with(job), late.size());
            }));
  }

  @Test
  void the_empty_state_and_later_versions_are_checked() {
    assertImpure(
        "the empty state",
        Replicated.of("jobs", noting(EMPTY, Instant.now()), Job.class, Jobs::with));
    assertImpure(
        "Math.random()",
        Replicated.of("jobs", EMPTY, Job.class, Jobs::with)
            .fromVersion(2, Job.class, (jobs, _) -> noting(jobs, Math.random())));
  }

  record Time() implements Query<Instant> {}

  static final class Scheduler extends Replicated<Jobs> {
    private final Clock clock = Clock.systemUTC();
    private final boolean readsClock;
    private final Supplier<Object> ids;

    Scheduler(boolean readsClock, Supplier<Object> ids) {
      super("scheduler");
      this.readsClock = readsClock;
      this.ids = ids;
    }

    @Override
    protected Jobs emptyState() {
      return EMPTY;
    }

    @Override
    protected Handlers<Jobs> handlers() {
      return newHandlers()
          .onCommand(
              Job.class,
              (jobs, job, context) -> {
                context.startTimerAt(job.id(), readsClock ? clock.instant() : context.now(), job);
                return Update.of(jobs.with(job), ids.get());
              })
          .onQuery(Time.class, (_, _) -> clock.instant())
          .onEffect(Job.class, (_, _) -> CompletableFuture.completedFuture(clock.instant()));
    }
  }

  private static final class RandomIds implements Supplier<Object> {
    @Override
    public Object get() {
      return UUID.randomUUID();
    }
  }

  @Test
  void queries_and_effects_may_be_impure_but_a_timer_may_not() {
    assertPure(new Scheduler(false, () -> "id"));
    assertImpure("Clock.instant()", new Scheduler(true, () -> "id"));
    assertImpure("Clock.instant()", new Scheduler(true, () -> "id").upToVersion(1));
  }

  @Test
  void the_objects_that_a_definition_is_given_are_followed() {
    assertImpure("UUID.randomUUID()", new Scheduler(false, new RandomIds()));
    Random random = new Random(1);
    assertImpure("a variable that a lambda", with((jobs, _) -> noting(jobs, random.nextInt())));
  }

  private abstract static class Handling extends Replicated<Jobs> {
    Handling() {
      super("jobs");
    }

    abstract Object reply(Jobs jobs, Job job, HandlerContext context);

    @Override
    protected Jobs emptyState() {
      return EMPTY;
    }

    @Override
    protected Handlers<Jobs> handlers() {
      return newHandlers()
          .onCommand(Job.class, (jobs, job, context) -> Update.of(jobs, reply(jobs, job, context)));
    }
  }

  private static String acceptedId() {
    Supplier<UUID> ids = () -> UUID.randomUUID();
    return ids.get().toString();
  }

  @Test
  void a_finding_names_the_line_that_accepts_it() {
    assertImpure(
        "src/test/resources/raft-deterministic.txt: Instant.now() at "
            + Job.class.getName()
            + ".isLate",
        Replicated.of("jobs", EMPTY, Job.class, (jobs, job) -> noting(jobs, job.isLate())));
  }

  @Test
  void an_accepted_call_hides_no_other() {
    assertPure(Replicated.of("jobs", EMPTY, Job.class, (jobs, _) -> noting(jobs, acceptedId())));
    assertImpure(
        "Math.random()",
        Replicated.of(
            "jobs", EMPTY, Job.class, (jobs, _) -> noting(jobs, acceptedId() + Math.random())));
  }

  @Test
  void a_fixed_clock_is_as_pure_as_its_instant() {
    assertPure(
        new Handling() {
          @Override
          Object reply(Jobs jobs, Job job, HandlerContext context) {
            return List.of(
                LocalDate.now(Clock.fixed(context.now(), ZoneOffset.UTC)),
                InstantSource.fixed(context.now()).instant());
          }
        });
    assertImpure(
        "Instant.now()",
        Replicated.of(
            "jobs",
            EMPTY,
            Job.class,
            (jobs, _) -> noting(jobs, InstantSource.fixed(Instant.now()).millis())));
    assertImpure(
        "LocalDate.now",
        Replicated.of(
            "jobs", EMPTY, Job.class, (jobs, _) -> noting(jobs, LocalDate.now(Clock.systemUTC()))));
  }

  private static Replicated<Jobs> refusing(boolean byClock) {
    return new Replicated<>("jobs") {
      @Override
      protected Jobs emptyState() {
        return EMPTY;
      }

      @Override
      protected Handlers<Jobs> handlers() {
        return newHandlers()
            .onCommand(
                Job.class,
                (_, job) -> {
                  if (byClock ? job.isLate() : job.id().isEmpty()) {
                    return Update.refuse("not one of " + WORKERS);
                  }
                  return Update.reply("ok");
                });
      }
    };
  }

  @Test
  void the_reason_of_a_refusal_may_be_impure_but_its_condition_may_not() {
    assertPure(refusing(false));
    assertImpure("Instant.now()", refusing(true));
  }

  @Test
  void a_set_may_be_asked_whether_it_has_a_match() {
    assertPure(
        Replicated.of(
            "jobs",
            EMPTY,
            Job.class,
            (jobs, job) ->
                noting(jobs, WORKERS.stream().filter(job.id()::startsWith).findAny().isPresent())));
  }

  @Test
  void a_locale_or_seed_may_be_given_later() {
    assertPure(
        Replicated.of(
            "jobs",
            EMPTY,
            Job.class,
            (jobs, job) ->
                noting(
                    jobs,
                    DateTimeFormatter.ofPattern("EEE").localizedBy(Locale.US).format(job.day()))));
    assertPure(
        Replicated.of(
            "jobs",
            EMPTY,
            Job.class,
            (jobs, job) -> {
              Random random = new Random();
              random.setSeed(job.id().length());
              return noting(jobs, random.nextInt());
            }));
  }

  @Test
  void the_environment_and_the_texts_of_old_classes_are_found() {
    assertImpure(
        "System.getenv",
        Replicated.of(
            "jobs", EMPTY, Job.class, (jobs, _) -> noting(jobs, "on " + System.getenv("HOST"))));
    assertImpure(
        "System.getProperty",
        Replicated.of(
            "jobs", EMPTY, Job.class, (jobs, _) -> noting(jobs, System.getProperty("host", ""))));
    assertImpure(
        "Date.toString()",
        Replicated.of(
            "jobs",
            EMPTY,
            Job.class,
            (jobs, job) -> noting(jobs, Date.from(job.due()).toString())));
    assertImpure(
        "MessageFormat.format",
        Replicated.of(
            "jobs",
            EMPTY,
            Job.class,
            (jobs, _) -> noting(jobs, MessageFormat.format("{0} jobs", 1000))));
    assertPure(
        Replicated.of(
            "jobs",
            EMPTY,
            Job.class,
            (jobs, job) -> noting(jobs, MessageFormat.format("job {0}", job.id()))));
  }

  @Test
  void a_loop_over_a_set_may_not_append_to_the_state() {
    assertImpure(
        "Set.of",
        Replicated.of(
            "jobs",
            EMPTY,
            Job.class,
            (jobs, _) -> {
              for (String worker : WORKERS) {
                jobs.lines().add(worker + "!");
              }
              return jobs;
            }));
    assertPure(
        Replicated.of(
            "jobs",
            EMPTY,
            Job.class,
            (jobs, job) -> {
              for (String worker : WORKERS) {
                if (worker.equals(job.id())) {
                  jobs.lines().add(worker);
                }
              }
              return jobs;
            }));
  }

  @Test
  void a_loop_over_a_set_may_not_request_effects() {
    assertImpure(
        "Set.of",
        new Handling() {
          @Override
          Object reply(Jobs jobs, Job job, HandlerContext context) {
            WORKERS.forEach(worker -> context.effect(new Job(worker, job.day(), job.due())));
            return "sent";
          }
        });
  }

  sealed interface Term extends Command<Object> {
    long value();

    record Sum(Term left, Term right) implements Term {
      @Override
      public long value() {
        return left.value() + right.value();
      }
    }

    record Difference(Term left, Term right) implements Term {
      @Override
      public long value() {
        return left.value() - right.value();
      }
    }

    record Product(Term left, Term right) implements Term {
      @Override
      public long value() {
        return left.value() * right.value();
      }
    }

    record Quotient(Term left, Term right) implements Term {
      @Override
      public long value() {
        return left.value() / right.value();
      }
    }

    record Rest(Term left, Term right) implements Term {
      @Override
      public long value() {
        return left.value() % right.value();
      }
    }

    record And(Term left, Term right) implements Term {
      @Override
      public long value() {
        return left.value() & right.value();
      }
    }

    record Or(Term left, Term right) implements Term {
      @Override
      public long value() {
        return left.value() | right.value();
      }
    }
  }

  record Today() implements Command<Object> {}

  static final class Calculator extends Replicated<Jobs> {
    private final boolean readsClock;

    Calculator(boolean readsClock) {
      super("terms");
      this.readsClock = readsClock;
    }

    @Override
    protected Jobs emptyState() {
      return EMPTY;
    }

    @Override
    protected Handlers<Jobs> handlers() {
      return newHandlers()
          .onCommand(Term.class, (_, term) -> Update.reply(term.value()))
          .onCommand(
              Today.class, (_, _) -> Update.reply(readsClock ? LocalDate.now() : LocalDate.EPOCH));
    }
  }

  @Test
  void a_recursive_type_does_not_hide_the_clock_of_another_handler() {
    assertImpure("LocalDate.now()", new Calculator(true));
  }

  @Test
  void a_handler_that_is_too_large_is_named_and_uses_up_no_steps_of_another() {
    List<String> notes = new ArrayList<>();
    assertThat(
            new HandlerPurity(Calculator.class, 100, notes::add)
                .analyze(new Calculator(true), List.of()))
        .hasValueSatisfying(text -> assertThat(text).contains("LocalDate.now()"));

    var unused =
        new HandlerPurity(Calculator.class, 100, notes::add)
            .analyze(new Calculator(false), List.of());
    assertThat(notes)
        .singleElement()
        .asString()
        .contains("the handler of Term of 'terms' is too large");
  }

  private static Replicated<Jobs> with(BiFunction<Jobs, Job, Jobs> handler) {
    return Replicated.of("jobs", EMPTY, Job.class, handler);
  }
}
