package io.pekkoraft.structures;

import static io.pekkoraft.structures.Log.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.structures.Answer.Item;
import io.pekkoraft.structures.Answer.Status;
import io.pekkoraft.structures.Command.Change;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Compares the structures with a simple model under random commands, expiries, session ends and
 * restarts.
 */
class StructuresModelTest {
  private record Value(String text, long session, long endSeconds) {}

  private record Claim(long session, String owner, long endSeconds, long token) {}

  private final Log log = new Log();
  private final Map<String, Value> keys = new TreeMap<>();
  private final Map<String, String> watched = new TreeMap<>();
  private final List<Claim> claims = new ArrayList<>();
  private long seconds;
  private long revision;
  private long lastToken;

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5})
  void the_structures_match_the_model(long seed) {
    Random random = new Random(seed);
    for (int i = 0; i < 500; i++) {
      long session = random.nextInt(3);
      String key = "k" + random.nextInt(5);
      String owner = "o" + random.nextInt(3);
      switch (random.nextInt(9)) {
        case 0, 1 -> {
          long timeToLive = random.nextInt(4);
          boolean ofSession = session != 0 && random.nextBoolean();
          long nanos = timeToLive * SECOND.toNanos();
          Change put = Log.change(Change.Kind.PUT, key, "v" + i, nanos, ofSession);
          log.apply(session, new Command.Update(List.of(), List.of(put)));
          long end = timeToLive == 0 ? Long.MAX_VALUE : seconds + timeToLive;
          keys.put(key, new Value("v" + i, ofSession ? session : 0, end));
        }
        case 2 -> {
          log.update(List.of(), Log.change(Change.Kind.REMOVE, key, "", 0, false));
          keys.remove(key);
        }
        case 3, 4 -> acquire(session, owner, random.nextInt(4));
        case 5 -> {
          log.release(session, owner);
          claims.removeIf(claim -> claim.session == session && claim.owner.equals(owner));
        }
        case 6 -> {
          Duration pause = SECOND.multipliedBy(random.nextInt(4));
          for (long second = 0; second < pause.toSeconds(); second++) {
            log.elapse(SECOND);
            seconds++;
            keys.values().removeIf(value -> value.endSeconds <= seconds);
            claims.removeIf(claim -> claim.endSeconds <= seconds);
            promote();
          }
        }
        case 7 -> {
          if (session != 0) {
            log.endSession(session);
            keys.values().removeIf(value -> value.session == session);
            claims.removeIf(claim -> claim.session == session);
          }
        }
        default -> log.restart();
      }
      promote();
      compare();
    }
  }

  /**
   * Requests the lock. In the model, a claim is a request for the lock. The first claim in the list
   * holds the lock, and the others wait.
   */
  private void acquire(long session, String owner, long wait) {
    log.acquire(session, owner, 1, SECOND.multipliedBy(wait));
    Claim present = null;
    for (Claim claim : claims) {
      present = claim.session == session && claim.owner.equals(owner) ? claim : present;
    }
    long held = session == 0 ? seconds + 10 : Long.MAX_VALUE;
    if (present != null && present.token != 0) {
      claims.set(0, new Claim(session, owner, held, present.token));
    } else if (present != null && wait > 0) {
      claims.set(claims.indexOf(present), new Claim(session, owner, seconds + wait, 0));
    } else if (present == null && (wait > 0 || claims.isEmpty())) {
      claims.add(new Claim(session, owner, seconds + wait, 0));
    }
  }

  private void promote() {
    if (!claims.isEmpty() && claims.get(0).token == 0) {
      Claim first = claims.get(0);
      long end = first.session == 0 ? seconds + 10 : Long.MAX_VALUE;
      long token = log.ask(Query.Kind.LOCK, "lock", first.owner, first.session).numbers().get(0);
      assertThat(token).isGreaterThan(lastToken);
      lastToken = token;
      claims.set(0, new Claim(first.session, first.owner, end, token));
    }
  }

  private void compare() {
    Answer entries = log.ask(Query.Kind.ENTRIES, "k", "", 0);
    Map<String, @Nullable String> found = new TreeMap<>();
    entries.items().forEach(item -> found.put(item.key(), log.value(item.key())));
    Map<String, String> expected = new TreeMap<>();
    keys.forEach((key, value) -> expected.put(key, value.text));
    assertThat(found).isEqualTo(expected);

    Answer events = log.ask(Query.Kind.EVENTS, "k", "", revision);
    revision = events.numbers().get(1);
    for (Item event : events.items()) {
      byte[] value = event.value();
      if (value == null) {
        watched.remove(event.key());
      } else {
        watched.put(event.key(), new String(value, java.nio.charset.StandardCharsets.UTF_8));
      }
    }
    assertThat(watched).isEqualTo(expected);

    for (int session = 0; session < 3; session++) {
      for (String owner : List.of("o0", "o1", "o2")) {
        Status status = Status.FREE;
        for (Claim claim : claims) {
          if (claim.session == session && claim.owner.equals(owner)) {
            status = claim.token == 0 ? Status.QUEUED : Status.HELD;
          }
        }
        assertThat(log.ask(Query.Kind.LOCK, "lock", owner, session).status()).isEqualTo(status);
      }
    }
  }
}
