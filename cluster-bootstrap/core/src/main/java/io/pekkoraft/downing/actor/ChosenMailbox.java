package io.pekkoraft.downing.actor;

import com.typesafe.config.Config;
import java.lang.reflect.Field;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.actor.ActorPath;
import org.apache.pekko.actor.ActorRefWithCell;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.Cell;
import org.apache.pekko.actor.Deploy;
import org.apache.pekko.actor.Props;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.dispatch.Dispatchers;
import org.apache.pekko.dispatch.MailboxType;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import scala.Function0;
import scala.Function1;
import scala.jdk.javaapi.CollectionConverters;

/**
 * Finds the mailbox that an entity or singleton would have without {@link GatedMailbox}.
 *
 * <p>Pekko overwrites the mailbox in an actor's {@code Props} with the mailbox that the deployment
 * configuration names. The application's {@code Props} survive only in the closure that creates the
 * shard or the singleton's manager. Calling that closure would run the application's factory again,
 * so this class reads the closure's fields instead. If these internals of Pekko change, the actor
 * gets the default mailbox.
 */
final class ChosenMailbox {
  private static final Logger LOG = LoggerFactory.getLogger(Downing.class);
  static final String SHARD = "org.apache.pekko.cluster.sharding.Shard";
  static final String MANAGER = "org.apache.pekko.cluster.singleton.ClusterSingletonManager";
  private static final String OF_SHARDS = "pekko.cluster.sharding.use-dispatcher";
  private static final String INTERNAL = "pekko.actor.internal-dispatcher";
  private static final String SAME_AS_PARENT = "..";

  /**
   * How many levels of nested closures are searched for {@code Props}. The {@code Props} of an
   * entity are in a closure inside the shard's closure.
   */
  private static final int DEPTH = 3;

  private final Map<ActorPath, String> byRegion = new ConcurrentHashMap<>();

  private final Set<String> checked = ConcurrentHashMap.newKeySet();

  /**
   * Makes {@code DispatcherSelector.sameAsParent} work for entities and singletons. Pekko does not
   * resolve that selector's dispatcher id if the actor's deployment names a mailbox. So the id is
   * registered as an alias for the shards' dispatcher, which singleton managers also use by
   * default.
   */
  static void resolveSameAsParent(ActorSystem system) {
    Config config = system.settings().config();
    String setting = config.hasPath(OF_SHARDS) ? config.getString(OF_SHARDS) : INTERNAL;
    String id = setting.isEmpty() ? Dispatchers.DefaultDispatcherId() : setting;
    Dispatchers dispatchers = system.dispatchers();
    dispatchers.registerConfigurator(SAME_AS_PARENT, dispatchers.lookup(id).configurator());
  }

  MailboxType of(Cell actor, ActorSystem system) {
    Props props = actor.props().withMailbox(idOf(actor));
    if (checked.add(props.deploy().mailbox())) {
      warnOfStash(props, system);
    }
    return system
        .mailboxes()
        .getMailboxType(
            props, system.dispatchers().lookup(props.dispatcher()).configurator().config());
  }

  /**
   * Warns if the chosen mailbox sets a stash capacity. That setting has no effect, because a
   * classic stash reads its capacity from the mailbox that the deployment configuration names.
   */
  private static void warnOfStash(Props chosen, ActorSystem system) {
    Config config = system.settings().config();
    String own = chosen.deploy().mailbox() + ".stash-capacity";
    if (chosen.deploy().mailbox().matches("[\\w.-]+") && config.hasPath(own)) {
      LOG.warn(
          "{} has no effect on entities and singletons. Set it in the settings of their dispatcher"
              + " instead.",
          own);
    }
  }

  private String idOf(Cell actor) {
    if (!(actor.parent() instanceof ActorRefWithCell parent)) {
      return Deploy.NoMailboxGiven();
    }
    Props props = parent.underlying().props();
    return switch (props.actorClass().getName()) {
      case SHARD -> byRegion.computeIfAbsent(parent.path().parent(), region -> idIn(props));
      case MANAGER -> idIn(props);
      default -> Deploy.NoMailboxGiven();
    };
  }

  private static String idIn(Props parent) {
    for (Object argument : CollectionConverters.asJava(parent.args())) {
      Props found = propsIn(argument, DEPTH);
      if (found != null) {
        return found.deploy().mailbox(); // Unlike Props.mailbox, this does not apply the default.
      }
    }
    return Deploy.NoMailboxGiven();
  }

  private static @Nullable Props propsIn(@Nullable Object value, int depth) {
    if (value instanceof Props classic) {
      return classic;
    }
    if (value instanceof org.apache.pekko.actor.typed.Props typed) {
      return Adapter.props(Behaviors::empty, typed);
    }
    // Search only Pekko's closures, because a closure of the application may hold the Props of
    // other actors.
    boolean isPekkos =
        (value instanceof Function0 || value instanceof Function1)
            && value.getClass().getName().startsWith("org.apache.pekko.cluster.");
    if (value == null || !isPekkos || depth == 0) {
      return null;
    }
    for (Field field : value.getClass().getDeclaredFields()) {
      Props found = propsIn(read(field, value), depth - 1);
      if (found != null) {
        return found;
      }
    }
    return null;
  }

  private static @Nullable Object read(Field field, Object closure) {
    try {
      return field.trySetAccessible() ? field.get(closure) : null;
    } catch (IllegalAccessException impossible) {
      throw new IllegalStateException(impossible);
    }
  }
}
