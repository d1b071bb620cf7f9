package io.pekkoraft.cluster;

import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.ExtensionSetup;
import org.apache.pekko.annotation.InternalApi;

/** An actor system setup that replaces the {@link PekkoRaft} extension in tests. */
@InternalApi
public final class PekkoRaftSetup extends ExtensionSetup<PekkoRaft> {

  /**
   * @param create makes the stand-in
   */
  public PekkoRaftSetup(Function<ActorSystem<?>, PekkoRaft> create) {
    super(PekkoRaft.Id.getInstance(), create);
  }
}
