package io.pekkoraft.testkit.fullstack.process;

import io.pekkoraft.testkit.fullstack.Machine;
import java.lang.reflect.Field;
import java.util.Collections;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorSelectionMessage;
import org.apache.pekko.actor.typed.internal.AdaptMessage;
import org.apache.pekko.actor.typed.internal.AdaptWithRegisteredMessageAdapter;
import org.apache.pekko.actor.typed.internal.adapter.ActorRefAdapter;
import org.apache.pekko.dispatch.Envelope;
import org.apache.pekko.dispatch.ExecutionContexts;
import org.apache.pekko.pattern.PromiseActorRef;
import org.apache.pekko.pattern.StatusReply;
import org.jspecify.annotations.Nullable;
import scala.util.Success;

/**
 * Finds the messages of a held class that reach an actor or answer an ask without being held, for
 * example because they stay within one process. A search cannot reorder them, so its summary names
 * them. A message that an actor forwards into the hold, or out of it, is not missed.
 */
public final class MissedMessages {
  private static final String PROXY = "/system/pekko-raft-singleton-proxy-";

  private final IdentityHashMap<Object, String> missed = new IdentityHashMap<>();
  private final Set<Object> held = Collections.newSetFromMap(new IdentityHashMap<>());
  private final Set<Object> inProxies = Collections.newSetFromMap(new IdentityHashMap<>());
  private final Set<Class<?>> kinds = new HashSet<>();

  /** Takes the names of the messages that come too late for a search, once that has ended. */
  private @Nullable Consumer<String> late;

  /** Looks for messages of this class too. It forgets the messages of holds that have ended. */
  public void lookFor(Class<?> kind) {
    if (kinds.isEmpty() || late != null) {
      stop();
      missed.clear();
      held.clear();
    }
    kinds.add(kind);
  }

  /** Stops looking. The messages that were missed so far are kept. */
  public void stop() {
    kinds.clear();
    late = null;
    inProxies.clear();
  }

  /** Notes a message that the test holds, or the copy of it that has arrived. */
  public void wasHeld(Object message) {
    if (!kinds.isEmpty()) {
      Object content = content(message);
      held.add(content);
      missed.remove(content);
      inProxies.remove(content);
    }
  }

  /** Returns whether a singleton's proxy keeps a message, because it does not know the host yet. */
  public boolean isAnyInProxy() {
    return !inProxies.isEmpty();
  }

  /**
   * Gives up on the messages that proxies keep. They count as missed unless they are held later.
   */
  public void forgetProxies() {
    inProxies.clear();
  }

  /**
   * Describes the messages that a search has missed, and from now on those that the application
   * sends too late for it, for example after slow work.
   */
  public void searchEnded(Consumer<String> unordered) {
    missed.values().stream().distinct().sorted().forEach(unordered);
    held.addAll(missed.keySet());
    missed.clear();
    late = unordered;
  }

  /** Stops looking if the search has ended, because the test now causes messages of its own. */
  public void testActs() {
    if (late != null) {
      stop();
    }
  }

  /** Notes a message that enters a mailbox. */
  void enters(Machine machine, ActorRef actor, Envelope envelope) {
    if (!kinds.isEmpty()) {
      arrives(envelope.message(), actor.path().toStringWithoutAddress() + " in " + machine.name());
      watchAsk(envelope.sender(), machine);
      Object message = content(envelope.message());
      for (Field field : message.getClass().getDeclaredFields()) {
        if (field.getType() == org.apache.pekko.actor.typed.ActorRef.class
            && field.trySetAccessible()
            && read(field, message) instanceof ActorRefAdapter<?> replyTo) {
          watchAsk(replyTo.classicRef(), machine);
        }
      }
    }
  }

  /** Watches for the reply to an ask, which passes through no mailbox. */
  private void watchAsk(ActorRef replyTo, Machine machine) {
    if (replyTo instanceof PromiseActorRef ask) {
      ask.result()
          .future()
          .onComplete(
              reply -> arrives(reply, "an ask in " + machine.name()),
              ExecutionContexts.fromExecutor(Runnable::run));
    }
  }

  private boolean arrives(Object message, String recipient) {
    Object content = content(message);
    if (kinds.stream().noneMatch(kind -> kind.isInstance(content)) || held.contains(content)) {
      return false;
    }
    String name = content.getClass().getSimpleName();
    if (late != null) {
      late.accept(name + " that came after its last step");
      return true;
    }
    missed.put(content, name + " to " + recipient);
    return recipient.startsWith(PROXY) ? inProxies.add(content) : inProxies.remove(content);
  }

  /** Removes the wrappers in which Pekko carries a message. */
  private Object content(Object message) {
    Object inner = null;
    if (message instanceof ActorSelectionMessage selection) {
      inner = selection.msg();
    } else if (message instanceof AdaptMessage<?, ?> adapted) {
      inner = adapted.message();
    } else if (message instanceof AdaptWithRegisteredMessageAdapter<?> adapted) {
      inner = adapted.msg();
    } else if (message instanceof Success<?> success) {
      inner = success.value();
    } else if (message instanceof StatusReply<?> reply
        && reply.isSuccess()
        && !kinds.contains(StatusReply.class)) {
      inner = reply.getValue();
    }
    return inner == null ? message : content(inner);
  }

  private static @Nullable Object read(Field field, Object message) {
    try {
      return field.get(message);
    } catch (IllegalAccessException e) {
      throw new IllegalStateException("cannot read " + field, e);
    }
  }
}
