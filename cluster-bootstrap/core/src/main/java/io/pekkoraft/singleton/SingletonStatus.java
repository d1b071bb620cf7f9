package io.pekkoraft.singleton;

import io.pekkoraft.annotation.StableApi;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * One process's view of a singleton.
 *
 * @param name the name given to {@link RaftSingletonActor}
 * @param offered true if this process may host the instance
 * @param token the token of the instance in this process, or empty if there is none
 * @param paused true if the instance in this process is waiting for its lease
 * @param actingAt the actor path to which the proxy forwards, or empty while no instance is known
 *     to be active
 * @param buffered the number of messages that are waiting in the proxy
 * @param kept the number of messages in the mailbox of a paused instance in this process
 * @param dropped the number of messages that this process has dropped since it started, because the
 *     proxy's buffer was full
 * @param pauses how often an instance in this process has paused since the process started
 */
@StableApi
public record SingletonStatus(
    String name,
    boolean offered,
    OptionalLong token,
    boolean paused,
    Optional<String> actingAt,
    int buffered,
    int kept,
    long dropped,
    long pauses) {}
