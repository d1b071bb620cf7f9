package io.pekkoraft.singleton;

import io.pekkoraft.annotation.StableApi;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorSystem;

/** The settings with which this process hosts and reaches one singleton. The class is immutable. */
@StableApi
public final class RaftSingletonSettings {
  private final Optional<String> role;
  private final int bufferSize;

  private RaftSingletonSettings(Optional<String> role, int bufferSize) {
    this.role = role;
    this.bufferSize = bufferSize;
  }

  /**
   * Reads the settings from {@code pekko-raft.singleton} in the system's configuration. The
   * returned settings do not restrict the singleton to a role.
   *
   * @throws IllegalArgumentException if a setting is invalid; the message names it
   */
  public static RaftSingletonSettings create(ActorSystem<?> system) {
    return SingletonConfiguration.of(system).settings();
  }

  static RaftSingletonSettings of(int bufferSize) {
    return new RaftSingletonSettings(Optional.empty(), bufferSize);
  }

  /**
   * Returns a copy that lets only processes with this role host the instance. A process has the
   * roles in {@code pekko.cluster.roles} and {@code pekko-raft.singleton.roles}. All other
   * processes get only a proxy.
   */
  public RaftSingletonSettings withRole(String newRole) {
    return new RaftSingletonSettings(Optional.of(newRole), bufferSize);
  }

  /**
   * Returns a copy without a role, so that every process that calls {@link RaftSingleton#init} may
   * host the instance.
   */
  public RaftSingletonSettings withNoRole() {
    return new RaftSingletonSettings(Optional.empty(), bufferSize);
  }

  /**
   * Returns a copy with another buffer size.
   *
   * @param newSize how many messages the proxy buffers while no instance is active. When the buffer
   *     is full, the oldest message is dropped; 0 turns buffering off
   */
  public RaftSingletonSettings withBufferSize(int newSize) {
    if (newSize < 0) {
      throw new IllegalArgumentException(
          "the buffer size of a singleton's proxy cannot be negative: " + newSize);
    }
    return new RaftSingletonSettings(role, newSize);
  }

  public Optional<String> role() {
    return role;
  }

  public int bufferSize() {
    return bufferSize;
  }

  @Override
  public String toString() {
    return "RaftSingletonSettings(role " + role.orElse("any") + ", buffer " + bufferSize + ")";
  }
}
