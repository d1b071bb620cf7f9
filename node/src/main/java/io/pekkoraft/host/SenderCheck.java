package io.pekkoraft.host;

import io.pekkoraft.message.NodeCommand;
import io.pekkoraft.message.NodeCommand.Envelope;
import io.pekkoraft.transport.AddressBook;
import io.pekkoraft.transport.Transport;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a peer's messages come from its known address. Messages from another address are
 * reported to the member's actor, so that a process running on a copied data directory can be told
 * to stop.
 */
final class SenderCheck implements Transport.SenderResolver<Envelope> {
  private final ActorSystem<?> system;
  private final AddressBook book;
  private final String actorName;
  private volatile @Nullable ActorRef<NodeCommand> node;

  /**
   * @param actorName the name of each member's actor below {@code /system}
   */
  SenderCheck(ActorSystem<?> system, AddressBook book, String actorName) {
    this.system = system;
    this.book = book;
    this.actorName = actorName;
  }

  /** Sets the member's actor, to which messages from a wrong address are reported. */
  void tell(ActorRef<NodeCommand> started) {
    node = started;
  }

  @Override
  public @Nullable String of(Envelope envelope) {
    return book.address(envelope.header().from());
  }

  @Override
  public void onWrongProcess(String process, Envelope envelope) {
    ActorRef<NodeCommand> present = node;
    if (present != null) {
      present.tell(
          new NodeCommand.SaidElsewhere(
              envelope.header(),
              answer -> Transport.of(system).recipient(process, actorName).tell(answer)));
    }
  }
}
