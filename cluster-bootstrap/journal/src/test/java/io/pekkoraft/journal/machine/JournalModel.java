package io.pekkoraft.journal.machine;

import io.pekkoraft.journal.protocol.EntityEvent;
import io.pekkoraft.journal.protocol.EntityState;
import io.pekkoraft.journal.protocol.JournalOperation;
import io.pekkoraft.journal.protocol.OperationResult;
import io.pekkoraft.journal.protocol.OperationResult.Code;
import io.pekkoraft.journal.protocol.StampedEvent;
import io.pekkoraft.journal.protocol.StampedId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** A reference model of the journal's events and durable states, without keys or pages. */
final class JournalModel {
  private record Request(long bootId, long count) {}

  final List<StampedEvent> events = new ArrayList<>();
  final List<StampedId> ids = new ArrayList<>();
  final Map<String, EntityState> states = new LinkedHashMap<>();

  private final Map<String, Long> highest = new HashMap<>();
  private final Map<String, Request> owners = new HashMap<>();
  private final Map<Long, Long> lostAt = new HashMap<>();
  private final Map<String, Request> lastWrites = new HashMap<>();
  private final Map<String, Request> lastPuts = new HashMap<>();
  private final Deque<String> emptyOpens = new ArrayDeque<>();
  private long clock;

  void advanceTo(long micros) {
    clock = Math.max(clock, micros);
  }

  long clock() {
    return clock;
  }

  long highest(String id) {
    return highest.getOrDefault(id, 0L);
  }

  private long stamp(String id) {
    return ++clock * 1024 + Math.abs(id.hashCode() % 1024);
  }

  OperationResult open(long bootId, JournalOperation.Open open, int version) {
    String id = open.persistenceId();
    Request owner = owners.get(id);
    if (version >= 3 && (owner == null || owner.bootId != bootId)) {
      if (open.count() <= lostAt.getOrDefault(bootId, 0L)) {
        return new OperationResult(Code.FENCED, highest(id));
      }
      disown(id, version);
    }
    if (owner == null || owner.bootId != bootId || owner.count < open.count()) {
      owners.put(id, new Request(bootId, open.count()));
      if (highest(id) == 0) {
        emptyOpens.add(id);
      }
      if (emptyOpens.size() > MachineUnderTest.EMPTY_HEADS) {
        String oldest = emptyOpens.remove();
        if (highest(oldest) == 0 && !emptyOpens.contains(oldest)) {
          disown(oldest, version);
        }
      }
    }
    return new OperationResult(Code.DONE, highest(id));
  }

  OperationResult append(long bootId, JournalOperation.Append write) {
    String id = write.persistenceId();
    Request request = new Request(bootId, write.count());
    Request owner = owners.get(id);
    if (request.equals(lastWrites.get(id))) {
      return OperationResult.DONE;
    } else if (owner != null && (owner.bootId != bootId || owner.count >= write.count())) {
      return new OperationResult(Code.FENCED, highest(id));
    } else if (highest(id) != 0 && highest(id) != write.follows()) {
      return new OperationResult(Code.CONFLICT, highest(id));
    }
    for (EntityEvent event : write.events()) {
      long stamp = stamp(id);
      events.add(new StampedEvent(id, stamp, event));
      if (highest.put(id, event.sequenceNr()) == null) {
        ids.add(new StampedId(id, stamp));
      }
    }
    owners.put(id, request);
    lastWrites.put(id, request);
    return OperationResult.DONE;
  }

  void disown(String id, int version) {
    Request owner = owners.remove(id);
    if (owner != null && version >= 3) {
      lostAt.merge(owner.bootId, owner.count, Math::max);
    }
  }

  boolean mayDelete(long bootId, JournalOperation.DeleteEvents deletion) {
    Request owner = owners.get(deletion.persistenceId());
    return !deletion.asOwner() || owner == null || owner.bootId == bootId;
  }

  void deleteTo(String id, long sequenceNr) {
    events.removeIf(e -> e.persistenceId().equals(id) && e.event().sequenceNr() <= sequenceNr);
  }

  OperationResult put(long bootId, JournalOperation.PutState put) {
    String id = put.persistenceId();
    Request request = new Request(bootId, put.count());
    EntityState old = states.get(id);
    if (request.equals(lastPuts.get(id))) {
      return OperationResult.DONE;
    } else if (old != null && put.revision() != old.revision() + 1) {
      return new OperationResult(Code.CONFLICT, old.revision());
    }
    String tag = put.value() == null && old != null ? old.tag() : put.tag();
    states.remove(id); // keeps the states in the order of their stamps
    states.put(
        id, new EntityState(id, stamp(id), put.revision(), put.value(), tag, put.timestamp()));
    lastPuts.put(id, request);
    return OperationResult.DONE;
  }
}
