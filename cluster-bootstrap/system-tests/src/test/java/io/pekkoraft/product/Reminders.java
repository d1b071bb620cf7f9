package io.pekkoraft.product;

import io.pekkoraft.replicated.Command;
import io.pekkoraft.replicated.HandlerContext;
import io.pekkoraft.replicated.Query;
import io.pekkoraft.replicated.Replicated;
import io.pekkoraft.replicated.Update;
import io.pekkoraft.replicated.WithHandlers;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.apache.pekko.serialization.SerializerWithStringManifest;

/**
 * The time, timers and effects of the {@link ReplicatedWorkload}, in half of its runs.
 *
 * <p>A command starts a timer, whose command requests an effect. The effect of each confirmed
 * command must arrive, always with one id, and never before its time. Each token must exceed those
 * that were confirmed before, and be close to the true time.
 */
final class Reminders {
  static final String CONFIG =
      """
      pekko.actor.serializers.reminders = "%s"
      pekko.actor.serialization-bindings { "%s" = reminders }
      """
          .formatted(Serializer.class.getName(), Value.class.getName());

  private static final String REMIND = "a typed command with a timer";
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  /** Allows for clocks that run at different rates, and for a leader that pauses. */
  private static final Duration SLACK = Duration.ofSeconds(30);

  sealed interface Value {}

  /** An even id starts a timer with a duration, and an odd one with a time. Replies a token. */
  record Remind(long id, long millis) implements Command<Long>, Value {}

  record Ring(long id, long dueMillis) implements Command<Done>, Value {}

  record Mail(long id, long lateMillis) implements Value {}

  record Hash() implements Query<Long>, Value {}

  private final Run run;
  private final SortedMap<Long, Era> awaited = new TreeMap<>();
  private final Map<Long, IdentityHashMap<Era, String>> effectIds = new HashMap<>();
  private final IdentityHashMap<Era, Long> tokens = new IdentityHashMap<>();
  private long lastId;
  private long lastIdOfFaults;

  Reminders(Run run) {
    this.run = run;
  }

  boolean areUsed() {
    return run.mix.stream("reminders").nextBoolean();
  }

  Replicated<Chain> addTo(Replicated<Chain> definition) {
    return new WithHandlers<>(
        definition,
        handlers ->
            handlers
                .onCommand(Remind.class, Reminders::remind)
                .onCommand(Ring.class, Reminders::ring)
                .onQuery(Hash.class, (chain, query) -> chain.hash())
                .onEffect(Mail.class, this::deliver));
  }

  private static Update<Chain, Long> remind(Chain chain, Remind remind, HandlerContext context) {
    Instant due = context.now().plusMillis(remind.millis());
    Ring ring = new Ring(remind.id(), due.toEpochMilli());
    if (remind.id() % 2 == 0) {
      context.startTimer("" + remind.id(), Duration.ofMillis(remind.millis()), ring);
    } else {
      context.startTimerAt("" + remind.id(), due, ring);
    }
    return Update.reply(context.token());
  }

  private static Update<Chain, Done> ring(Chain chain, Ring ring, HandlerContext context) {
    context.effect(new Mail(ring.id(), context.now().toEpochMilli() - ring.dueMillis()));
    return Update.none();
  }

  private CompletionStage<Done> deliver(Mail mail, String id) {
    run.require(
        mail.id() % 2 == 0 || mail.lateMillis() >= 0,
        Invariant.TRUE_ANSWERS,
        () -> "the timer of " + mail + " has fired early");
    // After a restore, a timer of the backup fires again, and its effect is another one.
    Era era = run.history.era();
    String first =
        effectIds.computeIfAbsent(mail.id(), _ -> new IdentityHashMap<>()).putIfAbsent(era, id);
    run.require(
        first == null || first.equals(id) || tokens.size() > 1 || !tokens.containsKey(era),
        Invariant.TRUE_ANSWERS,
        () -> mail + " has come with the ids " + first + " and " + id);
    awaited.remove(mail.id());
    return CompletableFuture.completedFuture(Done.done());
  }

  void start(AppProcess process) {
    process.expect(Group.REPLICATED, REMIND);
    process.every(700, () -> ask(process));
  }

  private void ask(AppProcess process) {
    long id = ++lastId;
    Era era = run.history.era();
    long began = run.now();
    Instant earliest = run.timeOfDay();
    long tokenBefore = tokens.computeIfAbsent(era, _ -> 0L);
    CompletionStage<Long> token =
        process
            .replicated()
            .withTimeout(TIMEOUT)
            .ask(new Remind(id, run.random.nextInt(2_000)))
            .exceptionally(failure -> 0L);
    process.request(
        REMIND,
        TIMEOUT,
        token,
        granted -> {
          if (granted != 0 && era == run.history.era()) {
            checkToken(granted, tokenBefore, earliest);
            tokens.merge(era, granted, Math::max);
            if (!effectIds.containsKey(id)) {
              awaited.put(id, era);
            }
            process.served(REMIND, began);
          }
        });
  }

  private void checkToken(long token, long before, Instant earliest) {
    Duration error = SLACK.plusHours(EntityWorkload.setsClocksWrong(run) ? 1 : 0);
    Instant time = Instant.ofEpochMilli(token / 1000);
    run.require(
        token > before
            && time.isAfter(earliest.minus(error))
            && time.isBefore(run.timeOfDay().plus(error)),
        Invariant.TRUE_ANSWERS,
        () -> "the token %d of %s came at %s, after %d".formatted(token, time, earliest, before));
  }

  /** Names the oldest reminder that was confirmed before the faults ended and has not arrived. */
  List<String> missing() {
    if (run.isFaultPhase || lastIdOfFaults == 0) {
      lastIdOfFaults = lastId;
    }
    return awaited.headMap(lastIdOfFaults + 1).entrySet().stream()
        .filter(reminder -> reminder.getValue() == run.history.era())
        .limit(1)
        .map(reminder -> "the effect of reminder " + reminder.getKey() + " has not arrived")
        .toList();
  }

  public static final class Serializer extends SerializerWithStringManifest {
    @Override
    public int identifier() {
      return 7059;
    }

    @Override
    public String manifest(Object value) {
      return value.getClass().getSimpleName();
    }

    @Override
    public byte[] toBinary(Object value) {
      return switch ((Value) value) {
        case Remind(long id, long millis) -> bytes(id, millis);
        case Ring(long id, long millis) -> bytes(id, millis);
        case Mail(long id, long millis) -> bytes(id, millis);
        case Hash _ -> bytes(0, 0);
      };
    }

    private static byte[] bytes(long id, long millis) {
      return ByteBuffer.allocate(2 * Long.BYTES).putLong(id).putLong(millis).array();
    }

    @Override
    public Object fromBinary(byte[] bytes, String manifest) {
      ByteBuffer in = ByteBuffer.wrap(bytes);
      return switch (manifest) {
        case "Remind" -> new Remind(in.getLong(), in.getLong());
        case "Ring" -> new Ring(in.getLong(), in.getLong());
        case "Mail" -> new Mail(in.getLong(), in.getLong());
        default -> new Hash();
      };
    }
  }
}
