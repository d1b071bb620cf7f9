package io.pekkoraft.singleton;

import org.apache.pekko.actor.typed.ExtensionSetup;

/**
 * Makes {@link RaftSingleton} use a {@link ScriptedSession} instead of a real session with the
 * coordination group.
 */
final class ScriptedSetup extends ExtensionSetup<RaftSingleton> {
  ScriptedSetup(ScriptedSession session) {
    super(RaftSingleton.Id.INSTANCE, system -> new RaftSingleton(system, session, () -> false));
  }
}
