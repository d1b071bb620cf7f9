package io.pekkoraft.testkit.scenario;

import io.pekkoraft.testkit.TransferOperation;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One run of a scenario: the simulated group, and the current values of the scenario's variables.
 */
final class Run {
  final Stage stage;
  final StageTrace trace;
  private final Map<String, String> members = new HashMap<>();
  private final Map<String, Long> numbers = new HashMap<>();
  private final Map<String, List<Supplier<@Nullable Object>>> requests = new HashMap<>();
  private final Map<String, TransferOperation> transfers = new HashMap<>();
  private final Map<String, TransferOperation> underWay = new HashMap<>();
  private final boolean scripted;
  private List<String> told = new ArrayList<>();

  /**
   * @param scripted whether the run uses fixed values instead of random ones, for example for
   *     timeouts and latencies
   */
  Run(Stage stage, boolean scripted) {
    this.stage = stage;
    this.scripted = scripted;
    this.trace = stage.trace(line -> told.add(line));
    stage.afterEvents(this::tellTransfers);
    stage.cluster().members().forEach(member -> members.put(member, member));
  }

  boolean isScripted() {
    return scripted;
  }

  /**
   * Returns the error for an unmet expectation. {@code found} is a clause that describes the actual
   * state.
   */
  AssertionError unmet(String expected, String found) {
    return new AssertionError(
        "The scenario expected "
            + expected
            + ", but at "
            + stage.nowMillis()
            + " ms "
            + found
            + ".");
  }

  // --- names

  /** Returns a member's one-letter name with its aliases, such as {@code b (F)}. */
  String label(String member) {
    List<String> aliases =
        members.keySet().stream()
            .filter(name -> !name.equals(member) && member(name).equals(member))
            .sorted()
            .toList();
    return aliases.isEmpty() ? member : member + " (" + String.join(", ", aliases) + ")";
  }

  String member(String name) {
    return get(members, name, "member");
  }

  void nameMember(String name, String member) {
    members.put(name, member);
    if (!name.equals(member)) {
      tell(name + " is " + member);
    }
  }

  /** Returns the members that a {@code let} step has given an alias. */
  List<String> named() {
    return members.entrySet().stream()
        .filter(entry -> !entry.getKey().equals(entry.getValue()))
        .map(Map.Entry::getValue)
        .toList();
  }

  long number(String name) {
    return get(numbers, name, "number");
  }

  void nameNumber(String name, long number) {
    numbers.put(name, number);
  }

  /**
   * Returns the outcomes of the requests with this name. The supplier of a pending request returns
   * null.
   */
  List<Supplier<@Nullable Object>> requests(String name) {
    return get(requests, name, "request");
  }

  /** Returns the outcome of the latest request with this name, or null while it is pending. */
  @Nullable Object latest(String name) {
    List<Supplier<@Nullable Object>> all = requests(name);
    return all.get(all.size() - 1).get();
  }

  void addRequest(String name, Supplier<@Nullable Object> operation) {
    requests.computeIfAbsent(name, key -> new ArrayList<>()).add(operation);
  }

  TransferOperation transfer(String name) {
    return get(transfers, name, "transfer");
  }

  void nameTransfer(String name, TransferOperation transfer) {
    transfers.put(name, transfer);
    underWay.put(name, transfer);
  }

  private static <T> T get(Map<String, T> map, String name, String what) {
    T value = map.get(name);
    if (value == null) {
      throw new IllegalStateException("there is no " + what + " " + name + " yet");
    }
    return value;
  }

  // --- the trace

  void tell(String line) {
    told.add(line);
  }

  private void tellTransfers() {
    if (underWay.isEmpty()) {
      return;
    }
    for (String name : List.copyOf(underWay.keySet())) {
      TransferOperation transfer = underWay.get(name);
      if (transfer != null && transfer.outcome() != null) {
        underWay.remove(name);
        trace.tell(StageTrace.Kind.TRANSFERS, name, Outcomes.text(transfer.outcome()));
      }
    }
  }

  /** Returns the trace lines since the previous call. */
  List<String> drainTrace() {
    tellTransfers();
    List<String> lines = told;
    told = new ArrayList<>();
    return lines;
  }
}
