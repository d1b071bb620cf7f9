package io.pekkoraft.cluster.example;

import io.pekkoraft.api.TypedOutcome;
import io.pekkoraft.structures.RaftEntry;
import io.pekkoraft.structures.RaftMap;
import java.util.concurrent.CompletionStage;

/** A map of results that checks fencing tokens. It is an example for docs/locks.md. */
final class FencedResults {
  private final RaftMap<String> results;
  private final long token;

  FencedResults(RaftMap<String> results, long token) {
    this.results = results;
    this.token = token;
  }

  /** Stores this holder's token, unless the map has a greater one. */
  CompletionStage<TypedOutcome<RaftEntry<String>>> fence() {
    return results.update(
        "token", seen -> seen != null && Long.parseLong(seen) > token ? seen : "" + token);
  }

  /** Answers false, and writes nothing, if a later holder has stored its token. */
  CompletionStage<TypedOutcome<Boolean>> put(String name, String result) {
    return results.step().ifValue("token", "" + token).put("result/" + name, result).commit();
  }
}
