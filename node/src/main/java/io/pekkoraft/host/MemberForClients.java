package io.pekkoraft.host;

import io.pekkoraft.api.Outcome;
import io.pekkoraft.api.RaftHealth;
import io.pekkoraft.api.RaftStatus;
import io.pekkoraft.client.RequestQueue;
import io.pekkoraft.client.ServedMember;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.Member;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.message.ClientMessage;
import io.pekkoraft.message.NodeCommand;
import io.pekkoraft.transport.AddressBook;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorRef;

/** Exposes a local member to remote clients. */
record MemberForClients(RequestQueue requestQueue, ActorRef<NodeCommand> node, AddressBook book)
    implements ServedMember {

  @Override
  public long epoch() {
    return requestQueue.epoch();
  }

  @Override
  public CompletionStage<Outcome> submit(ClientMessage.Request request) {
    return requestQueue.submit(request);
  }

  @Override
  public void look(Consumer<ClientMessage.View> replyTo) {
    node.tell(new NodeCommand.GetStatus(status -> replyTo.accept(view(status))));
  }

  /**
   * Converts the status to a view for clients. Even a failed or removed member lists the other
   * members in its view, because it may be the only member that the client knows.
   */
  private ClientMessage.View view(RaftStatus status) {
    NodeId leader = status.leader();
    Configuration members = status.configuration();
    boolean isActive = !status.removed() && status.role() != RaftStatus.Role.FAILED;
    return new ClientMessage.View(
        isActive ? status.term() : 0,
        status.commitIndex(),
        isActive && leader != null ? address(members, leader) : "",
        status.reason().isEmpty() ? RaftHealth.of(status).reason() : status.reason(),
        members.members().stream()
            .filter(member -> !member.witness())
            .map(member -> address(members, member.id()))
            .filter(address -> !address.isEmpty())
            .toList(),
        List.of(),
        epoch(),
        members.withAddresses(member -> address(members, member.id())));
  }

  private String address(Configuration members, NodeId id) {
    String present = book.address(id);
    Member member = members.member(id);
    return present != null ? present : member == null ? "" : member.address();
  }
}
