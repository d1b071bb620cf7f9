package io.pekkoraft.testkit.compatibility;

import static io.pekkoraft.testkit.compatibility.Releases.names;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.replicated.Command;
import io.pekkoraft.replicated.HandlerContext;
import io.pekkoraft.replicated.Handlers;
import io.pekkoraft.replicated.Replicated;
import io.pekkoraft.replicated.Update;
import io.pekkoraft.testkit.compatibility.Releases.Cbor;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.apache.pekko.Done;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The timers and effects in a recording. */
@SuppressWarnings("SameNameButDifferent") // the releases have the same classes
@Tag("slow")
class RecordedRequestsTest {
  private static final Releases RELEASES = new Releases("");
  private static final Duration MINUTE = Duration.ofMinutes(1);

  record Start() implements Command<Done>, Cbor {}

  record Expire(String seat) implements Command<Done>, Cbor {}

  record Mail(String to) implements Cbor {}

  @AfterAll
  static void terminate() {
    RELEASES.close();
  }

  private static Replicated<Long> with(UnaryOperator<Handlers<Long>> handlers) {
    return new Replicated<>("seats") {
      @Override
      protected Long emptyState() {
        return 0L;
      }

      @Override
      protected Handlers<Long> handlers() {
        return handlers.apply(newHandlers());
      }
    };
  }

  private static Handlers<Long> starting(
      Handlers<Long> handlers, Class<?> effect, Consumer<HandlerContext> start) {
    return handlers
        .onCommand(
            Start.class,
            (count, _, context) -> {
              start.accept(context);
              return Update.done(count);
            })
        .onEffect(effect, (_, _) -> CompletableFuture.completedStage(Done.done()));
  }

  private static BuildVerdict check(@Nullable String recorded, Consumer<HandlerContext> start) {
    var seats =
        with(handlers ->
            starting(handlers, Mail.class, start)
                .onCommand(
                    Expire.class,
                    (count, expire, context) -> {
                      context.effect(new Mail(expire.seat() + " at " + context.now()));
                      return Update.done(count + 1);
                    }));
    return RELEASES.check(recorded, seats, new Start(), new Expire("b"));
  }

  @Test
  void the_file_shows_what_each_example_asks_for_and_the_timers_that_fire_before_it() {
    Consumer<HandlerContext> start =
        context -> {
          context.startTimer("soon\n", Duration.ofMillis(1), new Expire("a"));
          context.startTimerAt("daily", Instant.parse("2030-01-01T06:00:00Z"), new Expire("c"));
          context.cancelTimer("other");
        };

    String text = check(null, start).text();

    assertThat(text)
        .contains(
            "handlers take a context since version 1",
            "$Mail since version 1: object",
            """
              command Start {}
                timer "soon\\u000a" is due after PT0.001S
                  Expire {"seat":"a"}
                timer "daily" is due at 2030-01-01T06:00:00Z
                  Expire {"seat":"c"}
                timer "other" is cancelled
                reply Done
            """,
            """
              command Expire {"seat":"b"}
                earlier: timer "soon\\u000a" fires
                earlier: effect
                  Mail {"to":"a at 1970-01-01T00:00:02Z"}
                effect
                  Mail {"to":"b at 1970-01-01T00:00:02Z"}
                reply Done
                state 2
            """);
    assertThat(check(text, start)).isEqualTo(new BuildVerdict(List.of(), text, List.of()));
  }

  @Test
  void any_other_timer_or_effect_in_a_recorded_version_is_not_safe() {
    List<Consumer<HandlerContext>> variants =
        List.of(
            _ -> {},
            context -> context.startTimer("a", MINUTE, new Expire("a")),
            context -> context.startTimer("b", MINUTE, new Expire("a")),
            context -> context.startTimer("a", MINUTE.plusNanos(1), new Expire("a")),
            context -> context.startTimer("a", MINUTE, new Expire("b")),
            context -> context.startTimerAt("a", Instant.ofEpochSecond(61), new Expire("a")),
            context -> context.startTimerAt("a", Instant.ofEpochSecond(62), new Expire("a")),
            context -> context.cancelTimer("a"),
            context -> context.effect(new Mail("ann")),
            context -> context.effect(new Mail("bob")));

    for (int released = 0; released < variants.size(); released++) {
      String text = check(null, variants.get(released)).text();
      for (int edited = 0; edited < variants.size(); edited++) {
        assertThat(names(check(text, variants.get(edited))))
            .hasSize(released == edited ? 0 : 1)
            .allMatch(
                it -> it.startsWith("A timer or an effect of the command Start {} in version 1"));
      }
    }
  }

  @Test
  void the_first_handler_with_a_context_needs_a_new_version_and_then_stays() {
    UnaryOperator<Handlers<Long>> plain =
        handlers -> handlers.onCommand(Start.class, (count, _) -> Update.done(count));
    UnaryOperator<Handlers<Long>> timed =
        handlers -> handlers.onCommand(Start.class, (count, _, _) -> Update.done(count));
    String without = RELEASES.check(null, with(plain), new Start()).text();
    String withContext = RELEASES.check(null, with(timed), new Start()).text();
    var next = with(handlers -> timed.apply(plain.apply(handlers).fromVersion(2)));

    assertThat(names(RELEASES.check(without, with(timed), new Start())))
        .singleElement()
        .asString()
        .contains("A handler of version 1 takes a context");
    assertThat(names(RELEASES.check(withContext, with(plain), new Start())))
        .singleElement()
        .asString()
        .contains("No handler of version 1 takes a context");
    assertThat(RELEASES.check(without, next, new Start()).findings()).isEmpty();
    assertThat(RELEASES.check(without, next.upToVersion(1), new Start()).additions()).isEmpty();
  }

  interface Post1 {
    enum Way {
      MAIL
    }

    sealed interface Notice extends Cbor {}

    record Send(Way way) implements Notice {}

    record Fax() implements Notice {}
  }

  interface Post2 {
    enum Way {
      MAIL,
      PHONE
    }

    sealed interface Notice extends Cbor {}

    record Send(Way way, @Nullable String note) implements Notice {}

    record Call() implements Notice {}
  }

  @Test
  void the_classes_of_effects_are_checked_even_if_no_example_requests_them() {
    var first = with(handlers -> starting(handlers, Post1.Notice.class, _ -> {}));
    var second = with(handlers -> starting(handlers, Post2.Notice.class, _ -> {}));

    String text = RELEASES.forNext(RELEASES.check(null, first, new Start()));

    assertThat(names(RELEASES.check(text, second, new Start())))
        .containsExactly("Call", "Way.PHONE", "Fax");
  }

  @Test
  void an_effect_may_gain_a_field_and_a_constant_that_only_a_new_version_uses() {
    var first =
        with(handlers ->
            starting(handlers, Post1.Send.class, it -> it.effect(new Post1.Send(Post1.Way.MAIL))));
    String text = RELEASES.forNext(RELEASES.check(null, first, new Start()));

    assertThat(names(RELEASES.check(text, sendingInVersion1(null), new Start()))).isEmpty();
    assertThat(RELEASES.check(text, sendingInVersion1("hello"), new Start()).findings())
        .first()
        .asString()
        .contains("Version 1 writes an effect with Send.note");
  }

  private static Replicated<Long> sendingInVersion1(@Nullable String note) {
    return with(handlers ->
        starting(
            starting(
                    handlers,
                    Post2.Send.class,
                    it -> it.effect(new Post2.Send(Post2.Way.MAIL, note)))
                .fromVersion(2),
            Post2.Send.class,
            it -> it.effect(new Post2.Send(Post2.Way.PHONE, "hello"))));
  }

  interface Wait1 {
    record Hold(String seat) implements Command<Done>, Cbor {}
  }

  interface Wait2 {
    record Hold(String seat, long minutes) implements Command<Done>, Cbor {}
  }

  @Test
  void a_recorded_version_must_not_use_a_new_field_for_a_timer() {
    var first =
        with(handlers ->
            handlers.onCommand(
                Wait1.Hold.class,
                (count, hold, context) -> {
                  context.startTimer("a", MINUTE, new Wait1.Hold(hold.seat()));
                  return Update.done(count);
                }));
    var second =
        with(handlers ->
            handlers.onCommand(
                Wait2.Hold.class,
                (count, hold, context) -> {
                  context.startTimer(
                      "a", MINUTE.plusMinutes(hold.minutes()), new Wait2.Hold(hold.seat(), 0));
                  return Update.done(count);
                }));

    String text = RELEASES.forNext(RELEASES.check(null, first, new Wait1.Hold("a")));

    assertThat(RELEASES.check(text, second, new Wait2.Hold("a", 5)).findings())
        .singleElement()
        .asString()
        .contains("Version 1 uses the new field Hold.minutes");
  }
}
