package io.pekkoraft.journal.entities;

import java.util.function.Consumer;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorRefWithCell;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.InternalActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import scala.jdk.javaapi.CollectionConverters;

/**
 * Makes all reads from the journal stores of one process hang. It suspends the actor that each
 * member has for these reads. The members keep applying commands meanwhile.
 */
public final class StoreReaders {
  private StoreReaders() {}

  public static void suspend(ActorSystem<?> system) {
    forEach(rootOf(system), InternalActorRef::suspend);
  }

  public static void resume(ActorSystem<?> system) {
    forEach(rootOf(system), reader -> reader.resume(null));
  }

  private static ActorRef rootOf(ActorSystem<?> system) {
    return ((ExtendedActorSystem) system.classicSystem()).systemGuardian();
  }

  private static void forEach(ActorRef actor, Consumer<InternalActorRef> action) {
    if (actor.path().toStringWithoutAddress().matches(".*journal.*/reader")) {
      action.accept((InternalActorRef) actor);
    } else if (actor instanceof ActorRefWithCell parent) {
      CollectionConverters.asJavaCollection(parent.children())
          .forEach(child -> forEach(child, action));
    }
  }
}
