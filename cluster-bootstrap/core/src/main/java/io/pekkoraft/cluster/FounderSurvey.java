package io.pekkoraft.cluster;

import io.pekkoraft.cluster.remote.RemoteAnswer;
import io.pekkoraft.cluster.remote.RemoteAnswer.Founder;
import io.pekkoraft.cluster.remote.RemoteAnswer.Founder.Stage;
import io.pekkoraft.cluster.remote.RemoteAnswer.Uninitialized;
import io.pekkoraft.log.Configuration;
import io.pekkoraft.log.Member;
import io.pekkoraft.log.NodeId;
import io.pekkoraft.observe.GroupNames;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The founders' answers about their groups. These answers decide whether the groups can be formed.
 *
 * @param answers the answer of each founder that gave a usable one
 * @param silences an error message for each founder that gave no usable answer
 */
record FounderSurvey(
    Map<NodeId, RemoteAnswer.Founding> answers,
    Map<NodeId, String> addresses,
    List<String> silences) {

  /** Returns the groups that some founder has started, but that are not formed on any founder. */
  List<String> unformed() {
    return answers.values().stream()
        .flatMap(answer -> answer.groups().keySet().stream())
        .distinct()
        .filter(group -> !exists(group))
        .sorted()
        .toList();
  }

  /** Returns the data directories that are not initialized, by their node. */
  Map<NodeId, Uninitialized> uninitialized() {
    Map<NodeId, Uninitialized> all = new TreeMap<>();
    answers.forEach(
        (id, answer) -> Stream.ofNullable(answer.uninitialized()).forEach(it -> all.put(id, it)));
    return all;
  }

  /**
   * Returns the groups whose founders the application has named, and that form by themselves once
   * the data directories are initialized.
   */
  List<String> withNamedFounders() {
    return uninitialized().values().stream()
        .flatMap(directory -> directory.waiting().stream())
        .distinct()
        .sorted()
        .toList();
  }

  boolean exists(String group) {
    return members(group).anyMatch(member -> member.stage() == Stage.RUNS);
  }

  private Stream<Founder> members(String group) {
    return answers.values().stream()
        .flatMap(answer -> Stream.ofNullable(answer.groups().get(group)));
  }

  /** Whether every founder has answered that its member waits for the group to be formed. */
  boolean canForm(String group) {
    return silences.isEmpty() && obstacle(group).isEmpty();
  }

  /** Returns why these groups cannot be formed now, in a few sentences. */
  List<String> obstacles(List<String> groups) {
    List<String> ofGroups = groups.stream().flatMap(group -> obstacle(group).stream()).toList();
    List<String> all = new ArrayList<>(silences);
    ofGroups.stream().limit(GroupNames.FEW).forEach(all::add);
    if (ofGroups.size() > GroupNames.FEW) {
      all.add((ofGroups.size() - GroupNames.FEW) + " more groups cannot be formed");
    }
    return all;
  }

  private Optional<String> obstacle(String group) {
    for (RemoteAnswer.Founding answer : answers.values()) {
      Founder member = answer.groups().get(group);
      if (member == null) {
        return Optional.of(
            "%s: '%s' has not started this group. Start it on all founders"
                .formatted(group, answer.node()));
      }
      if (member.stage() != Stage.WAITS) {
        return Optional.of(
            "%s: '%s' cannot form this group: %s".formatted(group, answer.node(), member.remark()));
      }
    }
    Configuration founders = silences.isEmpty() ? founders(group) : null;
    return founders != null && founders.hasTooManyWitnesses()
        ? Optional.of(group + ": " + founders.tooManyWitnesses())
        : Optional.empty();
  }

  /**
   * Returns the founders of a group, each with the id of its data directory. Call it only if {@link
   * #canForm} is true.
   */
  Configuration founders(String group) {
    List<Member> founders = new ArrayList<>();
    answers.forEach((id, answer) ->
        founders.add(
            new Member(
                id,
                Objects.requireNonNull(answer.groups().get(group)).incarnation(),
                Objects.requireNonNull(addresses.get(id)),
                answer.witness())));
    return new Configuration(founders);
  }

  /** Describes the backups from earlier epochs of these groups that the founders have found. */
  List<String> backups(List<String> groups) {
    return groups.stream()
        .flatMap(this::members)
        .map(Founder::remark)
        .filter(remark -> !remark.isEmpty())
        .distinct()
        .toList();
  }
}
