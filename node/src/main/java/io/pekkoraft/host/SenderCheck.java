package io.pekkoraft.host;

import io.pekkoraft.message.NodeCommand;
import io.pekkoraft.message.NodeCommand.Envelope;
import io.pekkoraft.transport.AddressBook;
import io.pekkoraft.transport.Transport;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;

/**
 * Each member speaks from where it is known to be. The node is told who else speaks in a member's
 * name: a process with a copy of its data directory has to stop.
 */
final class SenderCheck implements Transport.Speaker<Envelope> {
  private final ActorSystem<?> system;
  private final AddressBook book;
  private final String actorName;
  private volatile @Nullable ActorRef<NodeCommand> node;

  /**
   * @param actorName of the members' actors below {@code /system}
   */
  SenderCheck(ActorSystem<?> system, AddressBook book, String actorName) {
    this.system = system;
    this.book = book;
    this.actorName = actorName;
  }

  /** From now on this node is told. */
  void tell(ActorRef<NodeCommand> started) {
    node = started;
  }

  @Override
  public @Nullable String of(Envelope envelope) {
    return book.address(envelope.header().from());
  }

  @Override
  public void saidBy(String process, Envelope envelope) {
    ActorRef<NodeCommand> present = node;
    if (present != null) {
      present.tell(
          new NodeCommand.SaidElsewhere(
              envelope.header(),
              answer -> Transport.of(system).recipient(process, actorName).tell(answer)));
    }
  }
}
