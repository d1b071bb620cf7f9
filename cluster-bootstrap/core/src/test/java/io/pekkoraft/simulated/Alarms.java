package io.pekkoraft.simulated;

import io.pekkoraft.replicated.Command;
import io.pekkoraft.replicated.EffectHandler;
import io.pekkoraft.replicated.HandlerContext;
import io.pekkoraft.replicated.Handlers;
import io.pekkoraft.replicated.Query;
import io.pekkoraft.replicated.Replicated;
import io.pekkoraft.replicated.Update;
import io.pekkoraft.replicated.example.CborSerializable;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.Done;

/** A replicated state that does with its context whatever its commands say. */
final class Alarms extends Replicated<Alarms.Rung> {
  record Ring(String name, Instant at) implements CborSerializable {}

  record Rung(List<Ring> rings) implements CborSerializable {}

  record Stamp(Instant now, long token) implements CborSerializable {}

  record Now() implements Command<Stamp>, CborSerializable {}

  record After(String name, Duration time) implements Command<Done>, CborSerializable {}

  record At(String name, Instant time) implements Command<Done>, CborSerializable {}

  record Cancel(String name) implements Command<Done>, CborSerializable {}

  record Fire(String name) implements Command<Done>, CborSerializable {}

  record Repeat() implements Command<Done>, CborSerializable {}

  record Split(String name, int times) implements Command<Done>, CborSerializable {}

  record PoisonSoon() implements Command<Done>, CborSerializable {}

  record Poison() implements Command<Done>, CborSerializable {}

  record ManyTimers(String prefix, int count) implements Command<Done>, CborSerializable {}

  record Send(String text, int count) implements Command<Done>, CborSerializable {}

  record SendLater(String text) implements Command<Done>, CborSerializable {}

  record RefuseAfterAsking() implements Command<Done>, CborSerializable {}

  record AskTooEarly() implements Command<Done>, CborSerializable {}

  record Note(String name) implements Command<Done>, CborSerializable {}

  record Count() implements Query<Integer>, CborSerializable {}

  record NameOf(int place) implements Query<String>, CborSerializable {}

  record Mail(String text) implements CborSerializable {}

  record OfLastVersion() implements Command<Done>, CborSerializable {}

  private final EffectHandler<Mail> mailer;

  Alarms(EffectHandler<Mail> mailer) {
    super("alarms");
    this.mailer = mailer;
  }

  @Override
  protected Rung emptyState() {
    return new Rung(new ArrayList<>());
  }

  @Override
  protected Handlers<Rung> handlers() {
    return newHandlers()
        .onCommand(Note.class, (state, c) -> ring(state, c.name(), Instant.EPOCH))
        .onQuery(Count.class, (state, query) -> state.rings().size())
        .onQuery(NameOf.class, (state, query) -> state.rings().get(query.place()).name())
        .fromVersion(2)
        .onCommand(Note.class, (state, c, context) -> ring(state, c.name(), context.now()))
        .onCommand(Fire.class, (state, c, context) -> ring(state, c.name(), context.now()))
        .onCommand(
            Now.class,
            (state, c, context) -> Update.reply(new Stamp(context.now(), context.token())))
        .onCommand(
            After.class,
            (state, c, context) -> {
              context.startTimer(c.name(), c.time(), new Fire(c.name()));
              return Update.none();
            })
        .onCommand(
            At.class,
            (state, c, context) -> {
              context.startTimerAt(c.name(), c.time(), new Fire(c.name()));
              return Update.none();
            })
        .onCommand(
            Cancel.class,
            (state, c, context) -> {
              context.cancelTimer(c.name());
              return Update.none();
            })
        .onCommand(
            Repeat.class,
            (state, c, context) -> {
              context.startTimer("repeated", Duration.ofSeconds(1), c);
              return ring(state, "repeated", context.now());
            })
        .onCommand(Split.class, Alarms::split)
        .onCommand(
            PoisonSoon.class,
            (state, c, context) -> {
              context.startTimer("healthy", Duration.ofSeconds(1), new Repeat());
              context.startTimer("poisoned", Duration.ofSeconds(1), new Poison());
              return Update.none();
            })
        .onCommand(Poison.class, Alarms::poison)
        .onCommand(ManyTimers.class, Alarms::manyTimers)
        .onCommand(Send.class, Alarms::send)
        .onCommand(
            SendLater.class,
            (state, c, context) -> {
              context.startTimer("later", Duration.ofSeconds(1), new Send(c.text(), 1));
              return Update.none();
            })
        .onCommand(
            RefuseAfterAsking.class,
            (state, c, context) -> {
              context.startTimer("refused", Duration.ZERO, new Fire("refused"));
              context.effect(new Mail("refused"));
              return Update.refuse("on purpose");
            })
        .onCommand(
            AskTooEarly.class,
            (state, c, context) -> {
              context.startTimer("early", Duration.ZERO, new OfLastVersion());
              return Update.none();
            })
        .onEffect(Mail.class, mailer)
        .fromVersion(3)
        .onCommand(OfLastVersion.class, (state, c) -> Update.none());
  }

  private static Update<Rung, Done> ring(Rung state, String name, Instant now) {
    state.rings().add(new Ring(name, now));
    return Update.done(state);
  }

  private static Update<Rung, Done> poison(Rung state, Poison c) {
    throw new NoClassDefFoundError("on purpose");
  }

  private static Update<Rung, Done> split(Rung state, Split c, HandlerContext context) {
    if (c.times() == 0) {
      return ring(state, c.name(), context.now());
    }
    for (String name : List.of(c.name() + "l", c.name() + "r")) {
      context.startTimer(name, Duration.ofMillis(100), new Split(name, c.times() - 1));
    }
    return Update.none();
  }

  private static Update<Rung, Done> manyTimers(Rung state, ManyTimers c, HandlerContext context) {
    for (int i = 0; i < c.count(); i++) {
      context.startTimer(c.prefix() + i, Duration.ofDays(1), new Fire(""));
    }
    return Update.none();
  }

  private static Update<Rung, Done> send(Rung state, Send c, HandlerContext context) {
    for (int i = 0; i < c.count(); i++) {
      context.effect(new Mail(c.text()));
    }
    return Update.none();
  }
}
