package io.pekkoraft.message;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;

/**
 * A message between a remote client and the process of a member. The envelope's layout never
 * changes, so a process can always report a version mismatch to its peer.
 *
 * @param process the Artery address of the sender
 * @param client the number of the client, which is unique in its process
 * @param fromClient true if the client is the sender, and false if it is the receiver
 * @param version the sender's version of the client protocol
 * @param message the message, or null if the versions do not match
 */
@InternalApi
public record ClientEnvelope(
    String process, long client, boolean fromClient, int version, @Nullable ClientMessage message)
    implements Carried {

  /** The client protocol's version. Raise it if a {@link ClientMessage} changes incompatibly. */
  public static final int VERSION = 1;

  /** Creates an envelope with the current {@link #VERSION}. */
  public ClientEnvelope(String process, long client, boolean fromClient, ClientMessage message) {
    this(process, client, fromClient, VERSION, message);
  }

  @Override
  public boolean isBulk() {
    return message != null && message.isBulk();
  }

  @Override
  public long carriedBytes() {
    return message == null ? 0 : message.carriedBytes();
  }
}
