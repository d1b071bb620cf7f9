package io.pekkoraft.failover.sharding;

import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.cluster.PekkoRaft;
import io.pekkoraft.failover.Report;
import io.pekkoraft.failover.SingletonNode;
import io.pekkoraft.journal.RaftProjection;
import io.pekkoraft.journal.RaftReadJournal;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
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
 * Its arguments are the numbers of shards and of projections. It obeys these lines of input:
 *
 * <ul>
 *   <li>{@code sweep ID}: reads each entity until it answers, and then reports {@code swept}
 *   <li>{@code read ID}: reports each event of the journal as {@code stored}, and then {@code
 *       swept}
 *   <li>{@code write MILLIS}: adds events at this pace, without retries; 0 ends that
 *   <li>{@code load COUNT}: from now on keeps that many writes under way
 * </ul>
 */
public final class ShardedNode {
  static final String SYSTEM = "sharded";
  static final String SINGLETON = "singleton";
  static final Duration RETRY = Duration.ofMillis(100);
  private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(20);

  private final ActorSystem<Void> system = ActorSystem.create(Behaviors.empty(), SYSTEM);
  private final long incarnation = Cluster.get(system).selfUniqueAddress().longUid();
  private final AtomicLong writes = new AtomicLong();
  private final AtomicInteger unanswered = new AtomicInteger();
  private final int shards;
  private final ActorRef<ShardingEnvelope<String>> region;
  private final ActorRef<String> singleton;
  private @Nullable Cancellable writing;

  private static final class ShardPerEntity
      extends ShardingMessageExtractor<ShardingEnvelope<String>, String> {
    @Override
    public String entityId(ShardingEnvelope<String> envelope) {
      return envelope.entityId();
    }

    @Override
    public String shardId(String entity) {
      return entity;
    }

    @Override
    public String unwrapMessage(ShardingEnvelope<String> envelope) {
      return envelope.message();
    }
  }

  private ShardedNode(int shards) {
    this.shards = shards;
    region =
        ClusterSharding.get(system)
            .init(
                Entity.of(
                        EntityTypeKey.create(String.class, Tally.TYPE),
                        entity -> Tally.create(entity.getEntityId()))
                    .withMessageExtractor(new ShardPerEntity()));
    singleton =
        ClusterSingleton.get(system).init(SingletonActor.of(Tally.create(SINGLETON), SINGLETON));
  }

  public static void main(String[] arguments) {
    // A start that fails, for example by one of Pekko's timeouts, must not leave half a node.
    Thread.currentThread()
        .setUncaughtExceptionHandler(
            (main, failure) -> {
              LoggerFactory.getLogger(ShardedNode.class).error("The start failed", failure);
              Runtime.getRuntime().halt(1);
            });
    ShardedNode node = new ShardedNode(Integer.parseInt(arguments[0]));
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

  /** Each projection reads all slices, so that any write shows that it runs. */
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
        writing == null && unanswered.get() == 0);
    PekkoRaft raft = PekkoRaft.get(system);
    Stream.of("journal", "coordination")
        .filter(group -> raft.group(group).map(RaftGroup::leadership).isPresent())
        .forEach(group -> Report.say("leads", group));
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
        writing = number == 0 ? null : every(Duration.ofMillis(number), this::write);
      }
      case "load" -> IntStream.range(0, number).forEach(writer -> keepWriting());
      default -> throw new IllegalArgumentException("unknown command " + words[0]);
    }
  }

  private CompletionStage<Long> ask(String entity, String command) {
    ActorRefResolver resolver = ActorRefResolver.get(system);
    Function<ActorRef<Long>, String> message =
        replyTo -> command + " " + resolver.toSerializationFormat(replyTo);
    return entity.equals(SINGLETON)
        ? AskPattern.<String, Long>ask(
            singleton, message::apply, REQUEST_TIMEOUT, system.scheduler())
        : AskPattern.<ShardingEnvelope<String>, Long>ask(
            region,
            replyTo -> new ShardingEnvelope<>(entity, message.apply(replyTo)),
            REQUEST_TIMEOUT,
            system.scheduler());
  }

  private String entity(long number) {
    long index = number % (shards + 1);
    return index == shards ? SINGLETON : Long.toString(index);
  }

  private CompletionStage<Long> write() {
    long number = writes.getAndIncrement();
    String entity = entity(number);
    unanswered.incrementAndGet();
    return ask(entity, incarnation + "/" + number)
        .whenComplete(
            (count, failure) -> {
              if (failure != null) {
                Report.say("failed", entity);
              }
              unanswered.decrementAndGet();
            });
  }

  private void keepWriting() {
    write().whenCompleteAsync((count, failure) -> keepWriting(), system.executionContext());
  }

  private void sweep(int id) {
    AtomicInteger missing = new AtomicInteger(shards + 1);
    for (int i = 0; i <= shards; i++) {
      AtomicBoolean answered = new AtomicBoolean();
      read(
          entity(i),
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
        .flatMapConcat(
            entity ->
                journal
                    .currentEventsByPersistenceId(
                        PersistenceId.of(Tally.TYPE, entity).id(), 0, Long.MAX_VALUE)
                    .map(stored -> List.of(id, entity, stored.sequenceNr(), stored.event())))
        .runWith(Sink.seq(), system)
        .whenComplete(
            (events, failure) -> {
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

  /** Retries slow down, so that a long outage does not overflow the region's buffer. */
  private void read(String entity, long since, AtomicBoolean answered, Runnable then) {
    if (!answered.get()) {
      ask(entity, "get")
          .thenRun(
              () -> {
                if (!answered.getAndSet(true)) {
                  then.run();
                }
              });
      Duration pause =
          Duration.ofNanos(Math.max(RETRY.toNanos(), (System.nanoTime() - since) / 20));
      system
          .scheduler()
          .scheduleOnce(
              pause, () -> read(entity, since, answered, then), system.executionContext());
    }
  }
}
