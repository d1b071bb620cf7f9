package io.pekkoraft.testkit.fullstack.process;

import io.pekkoraft.testkit.search.Story;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.WeakHashMap;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.typed.internal.adapter.ActorRefAdapter;
import org.apache.pekko.pattern.PromiseActorRef;
import org.apache.pekko.pattern.StatusReply;
import org.jspecify.annotations.Nullable;
import scala.Option;
import scala.util.Try;

/**
 * Adds the requests of a simulated application to the story of its run: each message that Pekko's
 * ask has sent, with its reply or timeout, and each other message to another process. It only reads
 * them, so it does not change the run.
 */
public final class UserRequests {
  /** The fields of an application's message that may hold the address for a reply. */
  private static final ClassValue<List<Field>> REFERENCES =
      new ClassValue<>() {
        @Override
        protected List<Field> computeValue(Class<?> type) {
          List<Field> fields = new ArrayList<>();
          for (Class<?> level = type;
              level != null && !isOfLibrary(level);
              level = level.getSuperclass()) {
            for (Field field : level.getDeclaredFields()) {
              if (field.getType() == org.apache.pekko.actor.typed.ActorRef.class
                  && !Modifier.isStatic(field.getModifiers())
                  && field.trySetAccessible()) {
                fields.add(field);
              }
            }
          }
          return fields;
        }
      };

  private final Story story;

  /**
   * The promises of the asks that are in the story, because a message may be forwarded several
   * times. The hash code of an ask's reference would give it a path, and so change the run.
   */
  private final Set<Object> known = Collections.newSetFromMap(new WeakHashMap<>());

  public UserRequests(Story story) {
    this.story = story;
  }

  /** Returns whether a class belongs to pekko-raft or Pekko, and not to the application. */
  public static boolean isOfLibrary(Class<?> type) {
    String name = type.getName();
    return name.startsWith("io.pekkoraft.") || name.startsWith("org.apache.pekko.");
  }

  /**
   * Notes a message that enters a mailbox or leaves a process.
   *
   * @return whether the message belongs to an ask
   */
  public boolean asks(String process, Object message, @Nullable ActorRef sender) {
    PromiseActorRef ask = askOf(message, sender);
    if (ask != null && known.add(ask.result())) {
      story.request(() -> process + " asks " + message, () -> outcome(ask));
    }
    return ask != null;
  }

  /** Notes a message to another process. The reply to an ask is already that ask's outcome. */
  public void sends(
      String from, String to, String path, Object message, @Nullable ActorRef sender) {
    if (!isOfLibrary(message.getClass())
        && !asks(from, message, sender)
        && !path.contains("/temp/")) {
      story.request(() -> from + " tells " + to + " " + message, () -> Story.NO_REPLY);
    }
  }

  private static @Nullable PromiseActorRef askOf(Object message, @Nullable ActorRef sender) {
    for (Field field : REFERENCES.get(message.getClass())) {
      if (ActorObjects.read(field, message) instanceof ActorRefAdapter<?> replyTo
          && replyTo.classicRef() instanceof PromiseActorRef ask) {
        return ask;
      }
    }
    return sender instanceof PromiseActorRef ask && !isOfLibrary(message.getClass()) ? ask : null;
  }

  private static @Nullable Object outcome(PromiseActorRef ask) {
    Option<Try<Object>> result = ask.result().future().value();
    if (result.isEmpty()) {
      return null;
    }
    Object reply = result.get().isSuccess() ? result.get().get() : result.get().failed().get();
    if (reply instanceof StatusReply<?> status) {
      return status.isSuccess() ? status.getValue() : status.getError();
    }
    return reply;
  }
}
