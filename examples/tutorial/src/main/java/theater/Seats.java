package theater;

import io.pekkoraft.replicated.Command;
import io.pekkoraft.replicated.Handlers;
import io.pekkoraft.replicated.Query;
import io.pekkoraft.replicated.Replicated;
import io.pekkoraft.replicated.Update;
import java.util.Map;
import java.util.TreeMap;

public class Seats extends Replicated<Seats.State> {
  /** application.conf binds this interface to Jackson. */
  public interface CborSerializable {}

  /** The owner of each seat that is taken. */
  public record State(Map<String, String> owners) implements CborSerializable {}

  /** Takes a seat if it is free. The reply is the owner of the seat afterwards. */
  public record Reserve(String seat, String customer)
      implements Command<String>, CborSerializable {}

  /** Asks who owns a seat. */
  public record GetOwner(String seat) implements Query<String>, CborSerializable {}

  /** The reasons for which a command is refused. */
  public enum Refusal implements CborSerializable {
    NO_CUSTOMER
  }

  public Seats() {
    super("seats"); // the name of the group
  }

  @Override
  protected State emptyState() {
    return new State(Map.of());
  }

  @Override
  protected Handlers<State> handlers() {
    return newHandlers()
        .onCommand(Reserve.class, Seats::reserve)
        .onQuery(GetOwner.class, Seats::getOwner);
  }

  static Update<State, String> reserve(State state, Reserve command) {
    if (command.customer().isBlank()) {
      return Update.refuse(Refusal.NO_CUSTOMER);
    }
    Map<String, String> owners = new TreeMap<>(state.owners());
    owners.putIfAbsent(command.seat(), command.customer());
    return Update.of(new State(owners), owners.get(command.seat()));
  }

  private static String getOwner(State state, GetOwner query) {
    return state.owners().getOrDefault(query.seat(), "nobody");
  }
}
