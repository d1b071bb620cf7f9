package io.pekkoraft.message;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;

/**
 * A message between a remote client and the process of a member. The envelope's layout never
 * changes, so a process can always tell a peer of another version that it does not understand it.
 *
 * @param process Artery address of who says it
 * @param client number of the client, unique in its process
 * @param fromClient false if it is for the client
 * @param version of the message
 * @param message null if the version is not that of this process
 */
@InternalApi
public record ClientEnvelope(
    String process, long client, boolean fromClient, int version, @Nullable ClientMessage message)
    implements Carried {

  /** Of all that a {@link ClientMessage} may be: it grows when any of it changes. */
  public static final int VERSION = 1;

  /** In the version of this process. */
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
