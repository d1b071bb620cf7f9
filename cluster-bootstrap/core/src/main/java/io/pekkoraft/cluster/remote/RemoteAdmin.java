package io.pekkoraft.cluster.remote;

import io.pekkoraft.api.RaftGroup;
import io.pekkoraft.layout.MalformedBytesException;
import io.pekkoraft.message.Bytes;
import io.pekkoraft.message.Refusals;
import io.pekkoraft.time.Deadlines;
import io.pekkoraft.time.TimeAndChance;
import io.pekkoraft.transport.Transport;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends administration requests to other processes, and answers their requests about the local
 * groups. There is no separate authorization: any process that can connect may change the members
 * of a group. Thread-safe.
 */
public final class RemoteAdmin implements Extension {
  /**
   * The name that a tool gives its own actor system when it knows a member's host and port, but not
   * the member's system name.
   */
  public static final String SEEKER = "pekko-raft-seeker";

  /** The actor's name below {@code /system}. It cannot clash with the actor of any group. */
  public static final String NAME = "pekko-raft.questions";

  private static final Logger LOG = LoggerFactory.getLogger(RemoteAdmin.class);
  private static final String DISPATCHER = "pekko-raft.dispatcher";
  private static final long UNSOLICITED = 0;
  private static final Id ID = new Id();

  /** Answers the questions that are about forming groups. */
  public interface Forming {
    RemoteAnswer answer(RemoteQuestion.Founding question);

    CompletionStage<RemoteAnswer.Init> answer(RemoteQuestion.Init question);
  }

  /** Answers the requests with which another process fetches backups. */
  public interface Source {
    CompletionStage<RemoteAnswer.Inventory> inventory();

    CompletionStage<RemoteAnswer.Backup> answer(RemoteQuestion.Backup question);
  }

  private record Waiting(String process, CompletableFuture<RemoteAnswer> answer) {}

  private static final class Id extends ExtensionId<RemoteAdmin> {
    @Override
    public RemoteAdmin createExtension(ActorSystem<?> system) {
      return new RemoteAdmin(system);
    }
  }

  private final ActorSystem<?> system;
  private final String own;
  private final Map<Long, Waiting> waiting = new ConcurrentHashMap<>();
  private final AtomicLong lastNumber = new AtomicLong(UNSOLICITED);
  private final CompletableFuture<String> presented = new CompletableFuture<>();
  private volatile List<String> systemGroups = List.of();
  private volatile Supplier<? extends Map<String, ? extends RaftGroup>> groups = Map::of;
  private volatile @Nullable Forming forming;
  private volatile @Nullable Source source;
  private volatile @Nullable Supplier<CompletionStage<RemoteAnswer.Condition>> condition;

  private RemoteAdmin(ActorSystem<?> system) {
    this.system = system;
    own =
        ((ExtendedActorSystem) Adapter.toClassic(system)).provider().getDefaultAddress().toString();
    ActorRef<AdminMessage> unused =
        Transport.of(system)
            .start(
                Behaviors.receiveMessage(sent -> {
                  onMessage(sent);
                  return Behaviors.same();
                }),
                NAME,
                DispatcherSelector.fromConfig(DISPATCHER),
                AdminMessage.class,
                AdminMessage::process);
  }

  public static RemoteAdmin of(ActorSystem<?> system) {
    return ID.apply(system);
  }

  // --- answering

  /**
   * Starts answering requests about the given groups.
   *
   * @param present this process's groups, by name
   * @param ofSystem the names of the system groups, which the library starts for its own use
   */
  public void answerFor(
      Supplier<? extends Map<String, ? extends RaftGroup>> present, List<String> ofSystem) {
    systemGroups = ofSystem;
    groups = present;
  }

  /** Starts answering requests about forming groups. */
  public void answerFor(Forming answers) {
    forming = answers;
  }

  /** Starts answering requests for backups. */
  public void answerFor(Source backups) {
    source = backups;
  }

  /** Starts answering requests that ask whether this node is ready and its entities can work. */
  public void answerCondition(Supplier<CompletionStage<RemoteAnswer.Condition>> check) {
    condition = check;
  }

  /**
   * Sends this process's full address to a {@link #SEEKER} that has tried to connect under another
   * system name.
   *
   * @param seeker the seeker's Artery address
   */
  public static void present(ActorSystem<?> system, String seeker) {
    if (system.hasExtension(ID)) {
      RemoteAdmin questions = of(system);
      questions.answer(seeker, UNSOLICITED, AdminCodec.of(questions.groups()));
    }
  }

  private void onMessage(AdminMessage sent) {
    if (sent.isAnswer()) {
      onAnswer(sent);
      return;
    }
    if (sent.version() != AdminCodec.VERSION) {
      answer(sent.process(), sent.number(), new Bytes(new byte[0])); // tells the sender our version
      return;
    }
    try {
      var unused =
          answer(AdminCodec.question(sent.content()))
              .thenAccept(answer -> answer(sent.process(), sent.number(), AdminCodec.of(answer)));
    } catch (MalformedBytesException malformed) {
      LOG.debug("{} sent a malformed request: {}", sent.process(), malformed.toString());
    }
  }

  private CompletionStage<? extends RemoteAnswer> answer(RemoteQuestion question) {
    Forming answers = forming;
    if (answers != null && question instanceof RemoteQuestion.Founding asked) {
      return CompletableFuture.completedFuture(answers.answer(asked));
    }
    if (answers != null && question instanceof RemoteQuestion.Init asked) {
      return answers.answer(asked);
    }
    Supplier<CompletionStage<RemoteAnswer.Condition>> check = condition;
    if (check != null && question instanceof RemoteQuestion.Condition) {
      return check.get();
    }
    Source backups = source;
    if (backups != null && question instanceof RemoteQuestion.Inventory) {
      return backups.inventory();
    }
    if (backups != null && question instanceof RemoteQuestion.Backup asked) {
      return backups.answer(asked);
    }
    // A copy, because a group may be deleted between two look-ups.
    Map<String, RaftGroup> present = new HashMap<>(groups.get());
    if (question instanceof RemoteQuestion.Status asked && present.containsKey(asked.group())) {
      return group(present, asked.group()).status().thenApply(RemoteAnswer.Status::new);
    }
    if (question instanceof RemoteQuestion.Why asked && present.containsKey(asked.group())) {
      return group(present, asked.group()).why().thenApply(RemoteAnswer.Why::new);
    }
    if (question instanceof RemoteQuestion.Change asked && present.containsKey(asked.group())) {
      LOG.info("{}: asked to change the members to {}", asked.group(), asked.wanted().describe());
      return group(present, asked.group())
          .changeMembers(asked.expected(), asked.wanted(), asked.timeout())
          .thenApply(RemoteAnswer.Changed::new);
    }
    if (question instanceof RemoteQuestion.Transfer asked && present.containsKey(asked.group())) {
      return group(present, asked.group())
          .transferLeadership(asked.to(), asked.timeout())
          .thenApply(RemoteAnswer.Transferred::new);
    }
    if (question instanceof RemoteQuestion.Effects asked && present.containsKey(asked.group())) {
      return effects(group(present, asked.group()), asked);
    }
    return CompletableFuture.completedFuture(groups());
  }

  private static CompletionStage<RemoteAnswer> effects(
      RaftGroup group, RemoteQuestion.Effects asked) {
    if (asked.giveUp().isEmpty()) {
      return CompletableFuture.completedFuture(
          new RemoteAnswer.Effects(group.waitingEffects(), ""));
    }
    return group
        .giveUpEffect(asked.giveUp(), asked.timeout())
        .thenApply(outcome -> {
          if (!outcome.isAnswered()) {
            return new RemoteAnswer.Effects(group.waitingEffects(), Refusals.describe(outcome));
          }
          LOG.info("{}: an operator has given up the effect {}", asked.group(), asked.giveUp());
          return new RemoteAnswer.Effects(group.waitingEffects(), "");
        });
  }

  private static RaftGroup group(Map<String, ? extends RaftGroup> groups, String name) {
    return Objects.requireNonNull(groups.get(name));
  }

  private RemoteAnswer.Groups groups() {
    Map<String, ? extends RaftGroup> present = groups.get();
    List<String> names =
        present.keySet().stream().filter(name -> !systemGroups.contains(name)).sorted().toList();
    // This version of the answer can name only one system group.
    String system = systemGroups.stream().filter(present::containsKey).findFirst().orElse("");
    return new RemoteAnswer.Groups(names, system);
  }

  private void send(String process, long number, boolean isAnswer, Bytes content) {
    Transport.of(system)
        .recipient(process, NAME)
        .tell(new AdminMessage(own, number, AdminCodec.VERSION, isAnswer, content));
  }

  private void answer(String process, long number, Bytes content) {
    try {
      send(process, number, true, content);
    } catch (IllegalArgumentException unfit) {
      LOG.debug("cannot send an answer to {}: {}", process, unfit.toString());
    }
  }

  // --- asking

  /**
   * Sends a request to a process.
   *
   * @param process its Artery address, as {@code pekko://system@host:port}
   * @return a stage with the answer. It fails with a {@link TimeoutException} after the timeout, or
   *     with an {@link UnsupportedOperationException} if the process uses another format version
   */
  public CompletionStage<RemoteAnswer> ask(
      String process, RemoteQuestion question, Duration timeout) {
    // Request numbers start at a random value, because answers for an earlier process at this
    // address may still arrive.
    lastNumber.compareAndSet(UNSOLICITED, TimeAndChance.of(system).newBootId());
    long number = lastNumber.incrementAndGet();
    CompletableFuture<RemoteAnswer> answer = new CompletableFuture<>();
    waiting.put(number, new Waiting(process, answer));
    try {
      send(process, number, false, AdminCodec.of(question));
    } catch (IllegalArgumentException unfit) { // the address or the request is invalid
      answer.completeExceptionally(unfit);
    }
    return Deadlines.fail(system, answer, timeout, process + " has not answered in time")
        .whenComplete((answered, failure) -> waiting.remove(number));
  }

  /**
   * Returns a stage with the full address of the first process that introduces itself to this one
   * by calling {@link #present}.
   */
  public CompletionStage<String> presented() {
    return presented;
  }

  private void onAnswer(AdminMessage sent) {
    if (sent.number() == UNSOLICITED) {
      presented.complete(sent.process());
      return;
    }
    Waiting asked = waiting.get(sent.number());
    if (asked == null || !asked.process().equals(sent.process())) {
      return;
    }
    if (sent.version() != AdminCodec.VERSION) {
      asked
          .answer()
          .completeExceptionally(
              new UnsupportedOperationException(
                  "%s has another version of pekko-raft: it speaks version %d of the administration protocol, and this process speaks version %d"
                      .formatted(sent.process(), sent.version(), AdminCodec.VERSION)));
      return;
    }
    try {
      asked.answer().complete(AdminCodec.answer(sent.content()));
    } catch (MalformedBytesException malformed) {
      asked.answer().completeExceptionally(malformed);
    }
  }
}
