package scheduler;

import io.pekkoraft.replicated.Command;
import io.pekkoraft.replicated.EffectHandler;
import io.pekkoraft.replicated.HandlerContext;
import io.pekkoraft.replicated.Handlers;
import io.pekkoraft.replicated.Query;
import io.pekkoraft.replicated.Replicated;
import io.pekkoraft.replicated.Update;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.LinkedHashSet;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.apache.pekko.Done;

/** Hands jobs to workers. A job whose worker goes silent is handed out again. */
public class Jobs extends Replicated<Jobs.State> {
  /** A worker must renew its claim, or finish the job, within this time. */
  static final Duration CLAIM = Duration.ofSeconds(5);

  /** application.conf binds this interface to Jackson. */
  public interface CborSerializable {}

  /** The open jobs, oldest first, and the token of each claimed job. Handlers change it in place. */
  public record State(LinkedHashSet<String> open, SortedMap<String, Long> claims)
      implements CborSerializable {}

  /** A worker's right to a job. Pass the token to a database, so that it refuses older claims. */
  public record Claim(String job, long token) implements CborSerializable {}

  public record Submit(String job) implements Command<Done>, CborSerializable {}

  /** Submits a job every day, at a time in UTC. It replaces a schedule of the same name. */
  public record Daily(String name, LocalTime time) implements Command<Done>, CborSerializable {}

  public record Take() implements Command<Optional<Claim>>, CborSerializable {}

  /** The reply is false if the claim has expired. */
  public record Renew(Claim claim) implements Command<Boolean>, CborSerializable {}

  /** The reply is false if the claim has expired. */
  public record Finish(Claim claim) implements Command<Boolean>, CborSerializable {}

  public record CountOpen() implements Query<Integer>, CborSerializable {}

  // The commands of timers.
  record Expire(String job) implements Command<Done>, CborSerializable {}

  record Due(Daily schedule) implements Command<Done>, CborSerializable {}

  /** The effect of a finished job. */
  public record Report(String job, Instant finished) implements CborSerializable {}

  private final EffectHandler<Report> reports;

  public Jobs(EffectHandler<Report> reports) {
    super("jobs");
    this.reports = reports;
  }

  @Override
  protected State emptyState() {
    return new State(new LinkedHashSet<>(), new TreeMap<>());
  }

  @Override
  protected Handlers<State> handlers() {
    return newHandlers()
        .onCommand(Submit.class, (state, submit) -> open(state, submit.job()))
        .onCommand(Daily.class, Jobs::schedule)
        .onCommand(Due.class, Jobs::due)
        .onCommand(Take.class, Jobs::take)
        .onCommand(Renew.class, Jobs::renew)
        .onCommand(Finish.class, Jobs::finish)
        .onCommand(Expire.class, Jobs::expire)
        .onQuery(CountOpen.class, (state, query) -> state.open().size())
        .onEffect(Report.class, reports);
  }

  private static Update<State, Done> open(State state, String job) {
    if (!state.claims().containsKey(job)) {
      state.open().add(job);
    }
    return Update.done(state);
  }

  private static Update<State, Done> schedule(State state, Daily daily, HandlerContext context) {
    ZonedDateTime now = context.now().atZone(ZoneOffset.UTC);
    ZonedDateTime today = now.with(daily.time());
    Instant next = (today.isAfter(now) ? today : today.plusDays(1)).toInstant();
    context.startTimerAt("daily/" + daily.name(), next, new Due(daily));
    return Update.none();
  }

  private static Update<State, Done> due(State state, Due due, HandlerContext context) {
    schedule(state, due.schedule(), context);
    return open(state, due.schedule().name());
  }

  private static Update<State, Optional<Claim>> take(State state, Take take, HandlerContext context) {
    if (state.open().isEmpty()) {
      return Update.reply(Optional.empty());
    }
    String job = state.open().removeFirst();
    state.claims().put(job, context.token());
    context.startTimer(timerOf(job), CLAIM, new Expire(job));
    return Update.of(state, Optional.of(new Claim(job, context.token())));
  }

  private static Update<State, Boolean> renew(State state, Renew renew, HandlerContext context) {
    String job = renew.claim().job();
    boolean isHeld = state.claims().getOrDefault(job, 0L) == renew.claim().token();
    if (isHeld) {
      context.startTimer(timerOf(job), CLAIM, new Expire(job));
    }
    return Update.reply(isHeld);
  }

  private static Update<State, Boolean> finish(State state, Finish finish, HandlerContext context) {
    String job = finish.claim().job();
    boolean wasHeld = state.claims().remove(job, finish.claim().token());
    if (wasHeld) {
      context.cancelTimer(timerOf(job));
      context.effect(new Report(job, context.now()));
    }
    return Update.of(state, wasHeld);
  }

  private static Update<State, Done> expire(State state, Expire expire) {
    state.claims().remove(expire.job());
    return open(state, expire.job());
  }

  private static String timerOf(String job) {
    return "claim/" + job;
  }
}
