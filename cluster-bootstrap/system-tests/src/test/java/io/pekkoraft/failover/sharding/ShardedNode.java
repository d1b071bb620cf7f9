package io.pekkoraft.failover.sharding;

import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.failover.Report;
import io.pekkoraft.failover.SingletonNode;
import io.pekkoraft.journal.RaftProjection;
import io.pekkoraft.journal.RaftReadJournal;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.testing.Waiting;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.apache.pekko.Done;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.ClusterEvent.CurrentClusterState;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.sharding.typed.ShardingEnvelope;
import org.apache.pekko.cluster.sharding.typed.ShardingMessageExtractor;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.apache.pekko.cluster.sharding.typed.javadsl.Entity;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;
import org.apache.pekko.cluster.sharding.typed.javadsl.ShardedDaemonProcess;
import org.apache.pekko.cluster.typed.ClusterSingleton;
import org.apache.pekko.cluster.typed.SingletonActor;
import org.apache.pekko.persistence.query.typed.EventEnvelope;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.projection.ProjectionBehavior;
import org.apache.pekko.projection.ProjectionId;
import org.apache.pekko.projection.eventsourced.javadsl.EventSourcedProvider;
import org.apache.pekko.projection.javadsl.Handler;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * A Pekko Cluster application with one {@link Tally} in each shard, and one as a Cluster Singleton.
 * Its arguments are the number of shards, the number of projections, and the URL of a database,
 * which may be empty. With a database it also runs {@link Plain} actors and {@link
 * JdbcProjections}, and reports each request. It reads these commands from standard input:
 *
 * <ul>
 *   <li>{@code sweep ID}: reads each entity until it answers, and then reports {@code swept}
 *   <li>{@code read ID}: reports each event of the journal as {@code stored}, and then {@code
 *       swept}
 *   <li>{@code write MILLIS OPEN}: writes events at this interval, without retries. An entity with
 *       OPEN pending writes gets only one per second. {@code write 0} stops the writes
 *   <li>{@code load COUNT}: from now on keeps that many writes under way
 *   <li>{@code yield 0 NODE}: transfers the leadership of each group that this node leads to NODE
 *   <li>{@code slow MILLIS}: delays each flush of a {@link SlowDisk}
 *   <li>{@code crowd SECONDS SHARD}: blocks the shard for that time with slow entity factories
 *   <li>{@code block SECONDS}: blocks all threads of the default dispatcher
 * </ul>
 */
public final class ShardedNode {
  static final String SYSTEM = "sharded";
  static final String SINGLETON = "singleton";
  static final Duration RETRY = Duration.ofMillis(100);
  private static final Duration THROTTLED = Duration.ofSeconds(1);

  /** The maximum size of Pekko's default dispatcher. */
  private static final int MAX_THREADS = 64;

  static final List<String> GROUPS = List.of("journal", "coordination");

  private final ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), SYSTEM);
  private final long incarnation = Cluster.get(system).selfUniqueAddress().longUid();
  private final AtomicLong writes = new AtomicLong();
  private final Map<String, Writes> byEntity = new ConcurrentHashMap<>();
  private final int shards;
  private final boolean isCompared;
  private final List<String> entities;
  private final Map<String, ActorRef<ShardingEnvelope<String>>> regions = new HashMap<>();
  private final Map<String, ActorRef<String>> singletons = new HashMap<>();
  private @Nullable Cancellable writing;

  /** This node's writes to one entity. */
  private static final class Writes {
    final AtomicInteger open = new AtomicInteger();
    volatile long lastNanos;
  }

  /** Uses the entity id as the shard id, without the suffix that the {@code crowd} command adds. */
  private static final class ShardPerEntity
      extends ShardingMessageExtractor<ShardingEnvelope<String>, String> {
    @Override
    public String entityId(ShardingEnvelope<String> envelope) {
      return envelope.entityId();
    }

    @Override
    public String shardId(String entity) {
      return entity.split("/", 2)[0];
    }

    @Override
    public String unwrapMessage(ShardingEnvelope<String> envelope) {
      return envelope.message();
    }
  }

  private ShardedNode(int shards, boolean isCompared) {
    this.shards = shards;
    this.isCompared = isCompared;
    entities = entities(shards, isCompared);
    startRegion(Tally.TYPE, Tally::create);
    startSingleton(SINGLETON, Tally.create(SINGLETON));
    if (isCompared) {
      startRegion(Plain.TYPE, id -> id.contains("/") ? Plain.slowToStart() : Plain.entity(id));
      startSingleton(Plain.STREAMING, Plain.streaming());
    }
  }

  /** The ids of all entities and singletons, beginning with the persistent ones. */
  static List<String> entities(int shards, boolean withPlain) {
    List<String> persistent =
        Stream.concat(IntStream.range(0, shards).mapToObj(Integer::toString), Stream.of(SINGLETON))
            .toList();
    return withPlain
        ? Stream.concat(persistent.stream(), persistent.stream().map(id -> Plain.PREFIX + id))
            .toList()
        : persistent;
  }

  private void startRegion(String type, Function<String, Behavior<String>> factory) {
    regions.put(
        type,
        ClusterSharding.get(system)
            .init(
                Entity.of(
                        EntityTypeKey.create(String.class, type),
                        entity -> factory.apply(entity.getEntityId()))
                    .withStopMessage(Watched.STOP)
                    .withMessageExtractor(new ShardPerEntity())));
  }

  private void startSingleton(String name, Behavior<String> behavior) {
    singletons.put(
        name,
        ClusterSingleton.get(system)
            .init(SingletonActor.of(behavior, name).withStopMessage(Watched.STOP)));
  }

  public static void main(String[] arguments) throws SQLException {
    // Exit if startup fails, for example on a Pekko timeout, so that no half-started node remains.
    Thread.currentThread()
        .setUncaughtExceptionHandler((main, failure) -> {
          LoggerFactory.getLogger(ShardedNode.class).error("The start failed", failure);
          Runtime.getRuntime().halt(1);
        });
    ShardedNode node = new ShardedNode(Integer.parseInt(arguments[0]), !arguments[2].isEmpty());
    if (node.isCompared) {
      JdbcProjections.start(node.system, arguments[2]);
    }
    int projections = Integer.parseInt(arguments[1]);
    if (projections > 0) {
      ShardedDaemonProcess.get(node.system)
          .init(
              ProjectionBehavior.Command.class,
              "projections",
              projections,
              node::projection,
              ProjectionBehavior.stopMessage());
    }
    node.every(Duration.ofMillis(250), node::reportView);
    SingletonNode.endWithInput(line -> node.obey(line.split(" ", -1)));
  }

  /**
   * Each projection reads all slices, so that every write reaches it and makes it report that it is
   * running.
   */
  private Behavior<ProjectionBehavior.Command> projection(int number) {
    Handler<EventEnvelope<String>> handler =
        new Handler<>() {
          @Override
          public CompletionStage<Done> process(EventEnvelope<String> envelope) {
            Report.say("projected", number, System.nanoTime());
            return CompletableFuture.completedFuture(Done.done());
          }
        };
    return RaftProjection.atLeastOnce(
            ProjectionId.of("tallies", Integer.toString(number)),
            EventSourcedProvider.<String>eventsBySlices(
                system, RaftReadJournal.IDENTIFIER, Tally.TYPE, 0, 1023),
            () -> handler)
        .behavior();
  }

  private Cancellable every(Duration pace, Runnable task) {
    return system.scheduler().scheduleWithFixedDelay(pace, pace, task, system.executionContext());
  }

  private void reportView() {
    CurrentClusterState state = Cluster.get(system).state();
    List<Member> members = StreamSupport.stream(state.getMembers().spliterator(), false).toList();
    boolean steady =
        state.getUnreachable().isEmpty()
            && members.stream().allMatch(member -> member.status().equals(MemberStatus.up()));
    Report.say(
        "view",
        System.nanoTime(),
        steady ? members.size() : 0,
        members.stream().mapToLong(member -> member.uniqueAddress().longUid()).sum(),
        writing == null && byEntity.values().stream().allMatch(to -> to.open.get() == 0));
    ledGroups().forEach((name, group) -> Report.say("leads", name));
  }

  private Map<String, RaftGroup> ledGroups() {
    Map<String, RaftGroup> led = new HashMap<>();
    for (String name : GROUPS) {
      PekkoRaft.get(system)
          .group(name)
          .filter(group -> group.leadership() != null)
          .ifPresent(group -> led.put(name, group));
    }
    return led;
  }

  private void obey(String[] words) {
    int number = Integer.parseInt(words[1]);
    switch (words[0]) {
      case "sweep" -> sweep(number);
      case "read" -> readJournal(number);
      case "write" -> {
        if (writing != null) {
          writing.cancel();
        }
        writing =
            number == 0
                ? null
                : every(
                    Duration.ofMillis(number), () -> writeThrottled(Integer.parseInt(words[2])));
      }
      case "load" -> IntStream.range(0, number).forEach(writer -> keepWriting());
      case "yield" ->
          ledGroups()
              .values()
              .forEach(
                  group -> group.transferLeadership(NodeId.of(words[2]), Duration.ofSeconds(2)));
      case "slow" -> SlowDisk.delayFlushes(Duration.ofMillis(number));
      case "crowd" -> {
        for (int i = 0; i < Duration.ofSeconds(number).dividedBy(Plain.SLOW_START); i++) {
          region(words[2]).tell(new ShardingEnvelope<>(words[2] + "/" + i, "start"));
        }
      }
      case "block" -> {
        long end = System.nanoTime() + Duration.ofSeconds(number).toNanos();
        for (int thread = 0; thread < MAX_THREADS; thread++) {
          system.executionContext().execute(() -> Waiting.letPassUntil(end));
        }
      }
      default -> throw new IllegalArgumentException("unknown command " + words[0]);
    }
  }

  private CompletionStage<Long> ask(String entity, String command) {
    ActorRefResolver resolver = ActorRefResolver.get(system);
    Function<ActorRef<Long>, String> message =
        replyTo -> command + " " + resolver.toSerializationFormat(replyTo);
    // A comparison with the Split Brain Resolver counts even very late answers, so its timeout is
    // long.
    Duration timeout = isCompared ? Duration.ofMinutes(3) : Duration.ofSeconds(20);
    ActorRef<String> singleton = singletons.get(entity);
    return singleton != null
        ? AskPattern.<String, Long>ask(singleton, message::apply, timeout, system.scheduler())
        : AskPattern.<ShardingEnvelope<String>, Long>ask(
            region(entity),
            replyTo -> new ShardingEnvelope<>(entity, message.apply(replyTo)),
            timeout,
            system.scheduler());
  }

  private ActorRef<ShardingEnvelope<String>> region(String entity) {
    return Objects.requireNonNull(
        regions.get(entity.startsWith(Plain.PREFIX) ? Plain.TYPE : Tally.TYPE));
  }

  private String entity(long number) {
    return entities.get((int) (number % entities.size()));
  }

  /**
   * Slows writes to one per second when too many are pending. The writes never stop entirely,
   * because a stale instance is detected only when it gets a write. The backlog still stays
   * bounded, because pending writes time out.
   */
  private void writeThrottled(int open) {
    long number = writes.getAndIncrement();
    Writes to = byEntity.get(entity(number));
    if (to == null
        || to.open.get() < open
        || System.nanoTime() - to.lastNanos >= THROTTLED.toNanos()) {
      write(number);
    }
  }

  private CompletionStage<Long> write(long number) {
    String entity = entity(number);
    Writes to = byEntity.computeIfAbsent(entity, any -> new Writes());
    to.open.incrementAndGet();
    to.lastNanos = System.nanoTime();
    if (isCompared) {
      Report.say("asked", entity, number, System.nanoTime());
    }
    return ask(entity, incarnation + "/" + number)
        .whenComplete((count, failure) -> {
          if (failure != null) {
            Report.say("failed", entity);
          } else if (isCompared) {
            Report.say("answered", entity, number, System.nanoTime());
          }
          to.open.decrementAndGet();
        });
  }

  private void keepWriting() {
    write(writes.getAndIncrement())
        .whenCompleteAsync((count, failure) -> keepWriting(), system.executionContext());
  }

  private void sweep(int id) {
    AtomicInteger missing = new AtomicInteger(entities.size());
    for (String entity : entities) {
      AtomicBoolean answered = new AtomicBoolean();
      read(
          entity,
          System.nanoTime(),
          answered,
          () -> {
            if (missing.decrementAndGet() == 0) {
              Report.say("swept", id, System.nanoTime());
            }
          });
    }
  }

  private void readJournal(int id) {
    RaftReadJournal journal = RaftReadJournal.get(system);
    Source.range(0, shards)
        .map(this::entity)
        .flatMapConcat(entity ->
            journal
                .currentEventsByPersistenceId(
                    PersistenceId.of(Tally.TYPE, entity).id(), 0, Long.MAX_VALUE)
                .map(stored -> List.of(id, entity, stored.sequenceNr(), stored.event())))
        .runWith(Sink.seq(), system)
        .whenComplete((events, failure) -> {
          if (failure == null) {
            events.forEach(event -> Report.say("stored", event.toArray()));
            Report.say("swept", id, System.nanoTime());
          } else {
            system.log().warn("The journal is read again", failure);
            system
                .scheduler()
                .scheduleOnce(RETRY, () -> readJournal(id), system.executionContext());
          }
        });
  }

  /**
   * Reads the entity until it answers. The pauses between the attempts grow, so that a long outage
   * does not overflow the shard region's buffer.
   */
  private void read(String entity, long since, AtomicBoolean answered, Runnable then) {
    if (!answered.get()) {
      // The callback runs directly. On a machine with two cores, the default executor of the
      // CompletionStage would start a new thread for each answer.
      ask(entity, "get")
          .thenRunAsync(
              () -> {
                if (!answered.getAndSet(true)) {
                  then.run();
                }
              },
              Runnable::run);
      Duration pause =
          Duration.ofNanos(Math.max(RETRY.toNanos(), (System.nanoTime() - since) / 20));
      system
          .scheduler()
          .scheduleOnce(
              pause, () -> read(entity, since, answered, then), system.executionContext());
    }
  }
}
