package io.pekkoraft.client;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;

/**
 * Limits the unanswered requests of all members in a process to {@code
 * pekko-raft.total-max-requests}. Each request holds one credit. A member may take any unused
 * credits, and each member that has pending requests is guaranteed an equal share of the total. So
 * a group that is stuck cannot make another group refuse all requests. Thread-safe, and without
 * locks.
 *
 * <p>The remote clients of the process share a second set of credits in the same way, so they take
 * no credits from the members.
 */
public final class RequestCredits implements Extension {
  private static final String TOTAL = "pekko-raft.total-max-requests";
  private static final String OF_MEMBER = "pekko-raft.max-requests";

  /**
   * The default total is enough for this many members to reach their individual limits at the same
   * time.
   */
  private static final long AUTO_MEMBERS = 8;

  private static final ExtensionId<RequestCredits> OF_REMOTE_CLIENTS =
      new ExtensionId<>() {
        @Override
        public RequestCredits createExtension(ActorSystem<?> system) {
          return from(system.settings().config());
        }
      };

  private final long total;
  private final AtomicInteger used = new AtomicInteger();
  private final AtomicInteger busyMembers = new AtomicInteger();

  RequestCredits(long total) {
    this.total = total;
  }

  /**
   * @throws ConfigException if a setting is out of range; the message names its key
   */
  public static RequestCredits from(Config config) {
    if (config.getString(TOTAL).equals("auto")) {
      return new RequestCredits(AUTO_MEMBERS * config.getInt(OF_MEMBER));
    }
    String advice = "give a number above 0, such as 65536, or auto";
    long total;
    try {
      total = config.getLong(TOTAL);
    } catch (ConfigException.WrongType noNumber) {
      throw new ConfigException.BadValue(config.getValue(TOTAL).origin(), TOTAL, advice, noNumber);
    }
    if (total <= 0) {
      throw new ConfigException.BadValue(config.getValue(TOTAL).origin(), TOTAL, advice);
    }
    return new RequestCredits(total);
  }

  /**
   * @throws ConfigException if a setting is out of range; the message names its key
   */
  static RequestCredits ofRemoteClients(ActorSystem<?> system) {
    return OF_REMOTE_CLIENTS.apply(system);
  }

  /** Returns unlimited credits, for a queue that shares no limit with other queues. */
  static RequestCredits unlimited() {
    return new RequestCredits(Long.MAX_VALUE);
  }

  /**
   * Returns a new account. It need not be closed, because an account that holds no credits is not
   * counted when the equal shares are computed.
   */
  Account newAccount() {
    return new Account();
  }

  private long equalShare() {
    return Math.max(1, total / Math.max(1, busyMembers.get()));
  }

  /** The credits that one member holds. */
  final class Account {
    private final AtomicInteger held = new AtomicInteger();

    private Account() {}

    /** Takes a credit, or returns false if this member may have no more. */
    boolean take() {
      int own = held.incrementAndGet();
      if (own == 1) {
        busyMembers.incrementAndGet();
      }
      if (used.incrementAndGet() <= total || own <= equalShare()) {
        return true;
      }
      giveBack();
      return false;
    }

    void giveBack() {
      used.decrementAndGet();
      if (held.decrementAndGet() == 0) {
        busyMembers.decrementAndGet();
      }
    }

    /** How many credits this member may hold at present. */
    long allowance() {
      int ofOthers = Math.max(0, used.get() - held.get());
      return Math.max(equalShare(), total - ofOthers);
    }
  }
}
