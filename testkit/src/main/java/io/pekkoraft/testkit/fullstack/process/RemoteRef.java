package io.pekkoraft.testkit.fullstack.process;

import org.apache.pekko.actor.ActorPath;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.actor.ActorRefProvider;
import org.apache.pekko.actor.InternalActorRef;
import org.apache.pekko.dispatch.sysmsg.SystemMessage;
import org.jspecify.annotations.Nullable;
import scala.collection.Iterator;

/** A reference to an actor on another machine, which is reached through the simulated network. */
final class RemoteRef extends InternalActorRef {
  private static final long serialVersionUID = 1L;

  private final transient MachineBoot boot;
  private final transient ActorRefProvider provider;
  private final transient ActorPath path;

  RemoteRef(MachineBoot boot, ActorRefProvider provider, ActorPath path) {
    this.boot = boot;
    this.provider = provider;
    this.path = path;
  }

  @Override
  public void $bang(Object message, @Nullable ActorRef sender) {
    boot.errors().checkSender(this, message);
    boot.send(path, message, sender);
  }

  @Override
  public void sendSystemMessage(SystemMessage message) {
    boot.machine()
        .world()
        .problem(
            message.getClass().getSimpleName()
                + " of an actor on another machine is not simulated: "
                + path);
  }

  @Override
  public ActorPath path() {
    return path;
  }

  @Override
  public ActorRefProvider provider() {
    return provider;
  }

  @Override
  public InternalActorRef getParent() {
    return new RemoteRef(boot, provider, path.parent());
  }

  @Override
  public InternalActorRef getChild(Iterator<String> names) {
    ActorPath child = path;
    while (names.hasNext()) {
      String name = names.next();
      child = name.equals("..") ? child.parent() : child.child(name);
    }
    return new RemoteRef(boot, provider, child);
  }

  @Override
  public boolean isLocal() {
    return false;
  }

  @Override
  @Deprecated
  @SuppressWarnings("InlineMeSuggester") // only Pekko calls this method
  public boolean isTerminated() {
    return false;
  }

  // These methods do nothing: only a supervisor calls them, and a supervisor is never remote.

  @Override
  public void start() {}

  @Override
  public void resume(Throwable cause) {}

  @Override
  public void suspend() {}

  @Override
  public void restart(Throwable cause) {}

  @Override
  public void stop() {}
}
