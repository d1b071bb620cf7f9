package io.pekkoraft.testkit.fullstack.process;

import io.pekkoraft.testkit.fullstack.Machine;
import java.lang.reflect.Field;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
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
  private final IdentityHashMap<Object, String> missed = new IdentityHashMap<>();
  private final Set<Object> held = Collections.newSetFromMap(new IdentityHashMap<>());
  private @Nullable Class<?> kind;

  /** Starts to look for messages of this class, and forgets the earlier ones. */
  public void lookFor(Class<?> heldKind) {
    kind = heldKind;
    missed.clear();
    held.clear();
  }

  /** Stops looking. The messages that were missed so far are kept. */
  public void stop() {
    kind = null;
  }

  /** Notes a message that the test holds, or the copy of it that has arrived. */
  public void wasHeld(Object message) {
    if (kind != null) {
      Object content = content(message);
      held.add(content);
      missed.remove(content);
    }
  }

  /** Returns the descriptions of the missed messages, and forgets them. */
  public List<String> take() {
    List<String> all = missed.values().stream().distinct().sorted().toList();
    missed.clear();
    return all;
  }

  /** Notes a message that enters a mailbox. */
  void enters(Machine machine, ActorRef actor, Envelope envelope) {
    if (kind != null) {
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
    return kind != null
        && kind.isInstance(content)
        && !held.contains(content)
        && missed.put(content, content.getClass().getSimpleName() + " to " + recipient) == null;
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
        && !StatusReply.class.equals(kind)) {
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
