package io.pekkoraft.cluster;

import io.pekkoraft.client.ClientScheduler;
import io.pekkoraft.client.RequestQueue;
import io.pekkoraft.cluster.directory.DataDirectory;
import io.pekkoraft.cluster.directory.InitMark;
import io.pekkoraft.cluster.directory.LocalNode;
import io.pekkoraft.cluster.member.ProcessContext;
import io.pekkoraft.cluster.remote.RemoteAdmin;
import io.pekkoraft.cluster.remote.RemoteAnswer;
import io.pekkoraft.cluster.remote.RemoteAnswer.Uninitialized;
import io.pekkoraft.cluster.remote.RemoteQuestion;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.observe.GroupLogs;
import io.pekkoraft.observe.GroupNames;
import io.pekkoraft.transport.Transport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.pekko.Done;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Forms groups on request, for {@code raft init} and {@link PekkoRaft#form}. It asks all founders,
 * and permits them to form a group only if each founder has a member that waits for that group to
 * be formed. The permission names those members' data directories. This class keeps sending it to
 * the founders until one of them runs the group.
 *
 * <p>{@code raft init} also initializes the founders' data directories ({@link InitMark}), so that
 * all further groups form by themselves. A request for one named group does not: applications make
 * it whenever they create a group, also after a loss of disks. Safe to use from any thread.
 */
final class GroupForming implements RemoteAdmin.Forming {
  private static final Logger LOG = LoggerFactory.getLogger(GroupForming.class);
  private static final Duration ANSWERS_WITHIN = Duration.ofSeconds(3);
  private static final Duration PAUSE = Duration.ofMillis(200);

  private final ProcessContext here;
  private final LocalGroups groups;
  private final ClientScheduler scheduler;

  GroupForming(ProcessContext here, LocalGroups groups) {
    this.here = here;
    this.groups = groups;
    this.scheduler = ClientScheduler.of(here.system());
  }

  // --- as a founder

  @Override
  public RemoteAnswer answer(RemoteQuestion.Founding question) {
    DataDirectory data = groups.data();
    if (data == null) {
      return new RemoteAnswer.Groups(List.of(), "");
    }
    LocalNode self = data.owner();
    InitMark mark = here.init();
    if (!mark.isInitialized() && question.initialized().contains(self.incarnation())) {
      here.mayBlock().execute(mark::initialize);
    }
    Set<String> named = new HashSet<>(question.groups());
    Set<String> waiting = new TreeSet<>();
    Map<String, RemoteAnswer.Founder> members = new TreeMap<>();
    groups
        .byName()
        .forEach((name, member) -> {
          Configuration founders = question.permitted().get(name);
          if (founders != null) {
            member.permitToForm(founders);
          }
          if (member.waitsWithNamedFounders()) {
            waiting.add(name);
          }
          if (named.isEmpty() ? member.isOnAllProcesses() : named.contains(name)) {
            members.put(name, member.asFounder());
          }
        });
    return new RemoteAnswer.Founding(
        self.cluster(),
        self.id(),
        self.witness(),
        members,
        mark.isInitialized() ? null : new Uninitialized(self.incarnation(), List.copyOf(waiting)));
  }

  // --- as the process that is asked to form groups

  @Override
  public CompletionStage<RemoteAnswer.Init> answer(RemoteQuestion.Init question) {
    Request request = new Request(here.list().ids(), question.timeout(), true);
    return question.groups().isEmpty() ? request.plan() : request.form(question.groups());
  }

  /** Implements {@link PekkoRaft#form(Duration)}. */
  CompletionStage<List<String>> formAll(Duration timeout) {
    Request request = new Request(here.list().ids(), timeout, true);
    return orFail(
        request
            .repeat(request::plan)
            .thenCompose(plan ->
                plan.obstacles().isEmpty() && !plan.groups().isEmpty()
                    ? request.form(plan.groups())
                    : CompletableFuture.completedFuture(plan)));
  }

  /** Implements {@link PekkoRaft#form(String, Collection, Duration)}. */
  CompletionStage<Done> form(String group, List<NodeId> founders, Duration timeout) {
    return orFail(new Request(founders, timeout, false).form(List.of(group)))
        .thenApply(formed -> Done.done());
  }

  private CompletionStage<List<String>> orFail(CompletionStage<RemoteAnswer.Init> result) {
    return scheduler.handOver(
        result.thenCompose(last ->
            last.obstacles().isEmpty()
                ? CompletableFuture.completedFuture(last.groups())
                : CompletableFuture.<List<String>>failedFuture(
                    new TimeoutException(
                        "not formed in time: " + String.join("; ", last.obstacles())))));
  }

  /** The state of one request. Its steps never run concurrently. */
  private final class Request {
    private final List<NodeId> founders;
    private final long deadline;
    private final Map<String, Configuration> permitted = new TreeMap<>();
    private final boolean initializes;

    /** The directories to initialize. They are chosen once, so a disk that is lost later waits. */
    private final List<Long> initialized = new ArrayList<>();

    /** The groups that need no permission, because they wait only for those directories. */
    private final Set<String> released = new TreeSet<>();

    Request(List<NodeId> founders, Duration timeout, boolean initializes) {
      this.initializes = initializes;
      this.founders = founders;
      this.deadline = scheduler.monotonicNanos() + RequestQueue.bounded(timeout).toNanos();
    }

    private Duration left() {
      return Duration.ofNanos(Math.max(0, deadline - scheduler.monotonicNanos()));
    }

    /**
     * Repeats a step until it reports no obstacles, or too little time is left for another attempt.
     */
    CompletionStage<RemoteAnswer.Init> repeat(Supplier<CompletionStage<RemoteAnswer.Init>> step) {
      CompletableFuture<RemoteAnswer.Init> result = new CompletableFuture<>();
      scheduler.completeAfter(
          result,
          left(),
          () -> result(List.of(), List.of("the founders have not answered"), List.of()));
      repeat(step, result);
      return result;
    }

    private void repeat(
        Supplier<CompletionStage<RemoteAnswer.Init>> step,
        CompletableFuture<RemoteAnswer.Init> result) {
      var unused =
          step.get()
              .whenComplete((last, failure) -> {
                if (failure != null) {
                  result.completeExceptionally(failure);
                } else if (last.obstacles().isEmpty()
                    || left().compareTo(PAUSE.multipliedBy(2)) < 0
                    || !scheduler.schedule(PAUSE, () -> repeat(step, result))) {
                  result.complete(last);
                }
              });
    }

    /** Finds out which groups could be formed, without giving permission to form any. */
    CompletionStage<RemoteAnswer.Init> plan() {
      return survey(List.of())
          .thenApply(survey -> {
            List<String> named = survey.withNamedFounders();
            Set<String> all = new TreeSet<>(survey.silences().isEmpty() ? named : List.of());
            survey.unformed().stream().filter(survey::canForm).forEach(all::add);
            List<String> formable = List.copyOf(all);
            List<String> obstacles = new ArrayList<>(survey.obstacles(survey.unformed()));
            survey.answers().values().stream()
                .filter(answer -> answer.groups().isEmpty() && named.isEmpty())
                .forEach(
                    answer -> obstacles.add("'" + answer.node() + "' has not started a group"));
            return result(formable, obstacles, survey.backups(formable));
          });
    }

    CompletionStage<RemoteAnswer.Init> form(List<String> wanted) {
      return repeat(() -> survey(wanted).thenApply(survey -> permit(wanted, survey)));
    }

    /**
     * Records a permission for each group that can be formed. The founders receive these
     * permissions with the next round of questions.
     */
    private RemoteAnswer.Init permit(List<String> wanted, FounderSurvey survey) {
      List<String> open = wanted.stream().filter(group -> !survey.exists(group)).toList();
      permitted.keySet().retainAll(new HashSet<>(open));
      if (initializes && survey.silences().isEmpty()) {
        released.addAll(survey.withNamedFounders());
      }
      released.retainAll(new HashSet<>(open));
      List<String> others = open.stream().filter(group -> !released.contains(group)).toList();
      for (String group : others) {
        if (!permitted.containsKey(group) && survey.canForm(group)) {
          logPermission(group, survey.backups(List.of(group)));
          permitted.put(group, survey.founders(group));
        }
      }
      List<String> obstacles =
          new ArrayList<>(open.isEmpty() ? List.of() : survey.obstacles(others));
      List<String> begun = Stream.concat(permitted.keySet().stream(), released.stream()).toList();
      if (!begun.isEmpty()) {
        if (initializes && initialized.isEmpty()) {
          survey.uninitialized().values().forEach(it -> initialized.add(it.incarnation()));
        }
        obstacles.add(
            "the founders have not finished forming [%s]. Their logs say what they wait for"
                .formatted(GroupNames.brief(begun)));
      }
      survey
          .uninitialized()
          .forEach((id, directory) -> {
            if (initialized.contains(directory.incarnation())) {
              obstacles.add("'" + id + "' has not recorded this in its data directory yet");
            }
          });
      return result(wanted.stream().filter(survey::exists).toList(), obstacles, List.of());
    }

    private void logPermission(String group, List<String> backups) {
      String line = group + ": " + founders + " may form this group";
      GroupLogs logs = GroupLogs.of(here.system());
      if (backups.isEmpty()) {
        logs.log(LOG, Level.INFO, group, line);
      } else {
        String warning = ". It will be empty, although there is a backup of earlier data: ";
        logs.log(LOG, Level.WARN, group, line + warning + String.join("; ", backups));
      }
    }

    private RemoteAnswer.Init result(
        List<String> names, List<String> obstacles, List<String> backups) {
      return new RemoteAnswer.Init(
          founders.stream().map(NodeId::value).toList(), names, obstacles, backups);
    }

    private CompletionStage<FounderSurvey> survey(List<String> names) {
      RemoteQuestion question =
          new RemoteQuestion.Founding(names, new TreeMap<>(permitted), List.copyOf(initialized));
      // Each question times out before the whole request does, so that the request's result can
      // name the founders that did not answer.
      Duration askTimeout = Collections.min(List.of(left().dividedBy(2), ANSWERS_WITHIN));
      Map<NodeId, RemoteAnswer.Founding> answers = new ConcurrentSkipListMap<>();
      Map<NodeId, String> silences = new ConcurrentSkipListMap<>();
      Map<NodeId, String> addresses = new TreeMap<>();
      List<CompletableFuture<?>> asked = new ArrayList<>();
      for (NodeId id : founders) {
        String address =
            id.equals(here.configuration().id()) ? here.address() : here.book().address(id);
        if (address == null) {
          silences.put(id, "the address of '" + id + "' is not known in this process");
          continue;
        }
        addresses.put(id, address);
        asked.add(
            RemoteAdmin.of(here.system())
                .ask(address, question, askTimeout)
                .handle((answer, failure) -> {
                  if (answer instanceof RemoteAnswer.Founding founder && isOf(id, founder)) {
                    answers.put(id, founder);
                  } else {
                    silences.put(id, silence(id, address, answer != null));
                  }
                  return Done.done();
                })
                .toCompletableFuture());
      }
      return CompletableFuture.allOf(asked.toArray(CompletableFuture<?>[]::new))
          .thenApply(all -> new FounderSurvey(answers, addresses, List.copyOf(silences.values())));
    }
  }

  private boolean isOf(NodeId id, RemoteAnswer.Founding answer) {
    return answer.node().equals(id) && answer.cluster().equals(here.configuration().cluster());
  }

  private String silence(NodeId id, String address, boolean hasAnswered) {
    String mismatch = hasAnswered ? "" : Transport.of(here.system()).describeMismatch(address);
    if (!mismatch.isEmpty()) {
      return "'%s' at %s %s".formatted(id, address, mismatch);
    }
    return hasAnswered
        ? "the process at %s is not the member '%s' of the cluster '%s', or is still starting"
            .formatted(address, id, here.configuration().cluster())
        : "'%s' at %s does not answer. All founders must run".formatted(id, address);
  }
}
