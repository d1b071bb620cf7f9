package io.pekkoraft.journal.migration;

import io.pekkoraft.journal.plugin.EventConversion;
import io.pekkoraft.journal.plugin.Payloads;
import io.pekkoraft.journal.protocol.EntityEvent;
import io.pekkoraft.journal.protocol.SerializedValue;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.persistence.AtomicWrite;
import org.apache.pekko.persistence.DeleteMessagesSuccess;
import org.apache.pekko.persistence.JournalProtocol;
import org.apache.pekko.persistence.PersistentEnvelope;
import org.apache.pekko.persistence.PersistentRepr;
import org.apache.pekko.persistence.journal.Tagged;
import scala.jdk.javaapi.CollectionConverters;

/**
 * Reads and writes the events of any journal plug-in. The plug-in has to run without its event
 * adapters.
 */
final class PluginEvents implements OtherStore {
  private final PluginActor journal;
  private final Consumer<Consumer<String>> ids;
  private final BiFunction<String, Object, Set<String>> tagger;
  private final UnaryOperator<List<PersistentRepr>> dating;
  private final UnreadableItems unreadable;
  private final EventConversion conversion;
  private final BlockingPayloads payloads;

  PluginEvents(
      PluginActor journal,
      Consumer<Consumer<String>> ids,
      BiFunction<String, Object, Set<String>> tagger,
      UnaryOperator<List<PersistentRepr>> dating,
      UnreadableItems unreadable) {
    this.journal = journal;
    this.ids = ids;
    this.tagger = tagger;
    this.dating = dating;
    this.unreadable = unreadable;
    this.conversion = new EventConversion(journal.system());
    this.payloads = new BlockingPayloads(new Payloads(journal.system()));
  }

  @Override
  public OptionalLong highest(String id) {
    long highest = PluginReplay.highest(journal, id);
    return highest == 0 ? OptionalLong.empty() : OptionalLong.of(highest);
  }

  @Override
  public void forEach(Consumer<Item> receiver) {
    ids.accept(id -> read(id, receiver));
  }

  private void read(String id, Consumer<Item> receiver) {
    UnreadableItems.Events leftOut = unreadable.new Events(id);
    long highestWithoutEvent =
        new PluginReplay(journal, id, dating, leftOut, event -> receiver.accept(toItem(id, event)))
            .run();
    leftOut.report();
    if (highestWithoutEvent > 0) {
      receiver.accept(new Item.Highest(id, highestWithoutEvent));
    }
  }

  private Item toItem(String id, PersistentRepr event) {
    Object payload = event.payload();
    Object tagged =
        payload instanceof Tagged ? payload : new Tagged(payload, tagger.apply(id, payload));
    String action = "serialize event " + event.sequenceNr() + " of '" + id + "'";
    return new Item.Event(
        id, 0, Blocking.await(action, conversion.toStored(event.withPayload(tagged), 0)));
  }

  @Override
  public void write(Items items) {
    List<Item.Event> run = new ArrayList<>();
    items.forEach(item -> {
      boolean fits =
          item instanceof Item.Event next
              && run.size() < PluginReplay.PAGE
              && (run.isEmpty() || run.get(0).id().equals(next.id()));
      if (!fits) {
        flush(run);
      }
      if (item instanceof Item.Event event) {
        run.add(event);
      } else {
        raise((Item.Highest) item);
      }
    });
    flush(run);
  }

  private void flush(List<Item.Event> run) {
    if (!run.isEmpty()) {
      append(run.get(0).id(), run.stream().map(this::toPersistent).toList());
      run.clear();
    }
  }

  private PersistentRepr toPersistent(Item.Event item) {
    PersistentRepr event =
        Blocking.await(
            "deserialize " + item.name(), conversion.toPersistent(item.id(), item.event()));
    List<String> tags = item.event().tags();
    return tags.isEmpty()
        ? event
        : event.withPayload(new Tagged(event.payload(), new TreeSet<>(tags)));
  }

  /**
   * Writes a dummy event and deletes it. That is the only way to raise the highest sequence number
   * of a persistence id.
   */
  private void raise(Item.Highest highest) {
    String id = highest.id();
    long number = highest.sequenceNr();
    append(
        id,
        List.of(
            PersistentRepr.apply(
                "deleted", number, id, "", false, ActorRef.noSender(), "deleted")));
    journal.ask(
        "export " + highest.name(),
        self -> new JournalProtocol.DeleteMessagesTo(id, number, self),
        DeleteMessagesSuccess.class);
  }

  /** Writes the events, skipping those whose sequence numbers the plug-in has already reached. */
  private void append(String id, List<PersistentRepr> events) {
    long highest = PluginReplay.highest(journal, id);
    long last = events.get(events.size() - 1).sequenceNr();
    List<PersistentEnvelope> writes =
        events.stream()
            .filter(event -> event.sequenceNr() > highest)
            .<PersistentEnvelope>map(AtomicWrite::apply)
            .toList();
    if (!writes.isEmpty()) {
      journal.ask(
          "export the events of '" + id + "'",
          self ->
              new JournalProtocol.WriteMessages(
                  CollectionConverters.asScala(writes).toList(), self, 1),
          reply ->
              reply instanceof JournalProtocol.WriteMessagesSuccessful$
                  || (reply instanceof JournalProtocol.WriteMessageSuccess one
                      && one.persistent().sequenceNr() < last),
          JournalProtocol.WriteMessageSuccess.class);
    }
  }

  @Override
  public Item comparable(Item item) {
    if (!(item instanceof Item.Event event)) {
      return item;
    }
    EntityEvent it = event.event();
    SerializedValue metadata = it.metadata();
    return new Item.Event(
        event.id(),
        0,
        new EntityEvent(
            it.sequenceNr(),
            it.writer(),
            it.adapterManifest(),
            payloads.rewrite(event.id(), it.payload()),
            metadata == null ? null : payloads.rewrite(event.id(), metadata),
            List.of(),
            0));
  }
}
