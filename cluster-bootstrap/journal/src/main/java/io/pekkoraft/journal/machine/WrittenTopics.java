package io.pekkoraft.journal.machine;

import io.pekkoraft.journal.protocol.EntityState;
import io.pekkoraft.journal.protocol.PageQuery;
import io.pekkoraft.journal.protocol.RecentWrites;
import io.pekkoraft.journal.protocol.Stamps;
import io.pekkoraft.journal.protocol.Topic;
import java.util.List;

/** Records the {@link Topic}s that each command writes, for waking live queries. */
final class WrittenTopics {
  private final RecentWrites recent = new RecentWrites();
  private long index;

  void beginCommand(long atIndex) {
    index = atIndex;
    if (recent.completeFrom() == 0) {
      recent.restart(atIndex);
    }
  }

  /** Forgets the recorded writes after the store's contents were replaced. */
  void forget() {
    recent.restart(0);
  }

  void addEvent(String id, List<String> tags) {
    int slice = Stamps.sliceOf(id);
    recent.add(index, Topic.nameOfId(id), slice);
    recent.add(index, Topic.nameOfEvents(false, Stamps.entityTypeOf(id)), slice);
    for (String tag : tags) {
      recent.add(index, Topic.nameOfEvents(true, tag), slice);
    }
  }

  void addId(String id) {
    recent.add(index, Topic.NEW_IDS, Stamps.sliceOf(id));
  }

  void addState(EntityState state) {
    String id = state.persistenceId();
    int slice = Stamps.sliceOf(id);
    recent.add(index, Topic.nameOfStates(false, Stamps.entityTypeOf(id)), slice);
    if (!state.tag().isEmpty()) {
      recent.add(index, Topic.nameOfStates(true, state.tag()), slice);
    }
  }

  byte[] answer(PageQuery.WritesAfter query) {
    PageBuilder page = new PageBuilder(0, recent.completeFrom());
    recent.after(query.index()).forEach(write -> write.write(page.add()));
    return page.encode(0);
  }
}
