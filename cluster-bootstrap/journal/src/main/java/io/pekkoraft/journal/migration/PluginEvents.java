package io.pekkoraft.journal.migration;

import io.pekkoraft.cluster.OperatorException;
import io.pekkoraft.journal.plugin.EventConversion;
import io.pekkoraft.journal.plugin.Payloads;
import io.pekkoraft.journal.protocol.EntityEvent;
import io.pekkoraft.journal.protocol.SerializedValue;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.persistence.AtomicWrite;
import org.apache.pekko.persistence.DeleteMessagesSuccess;
import org.apache.pekko.persistence.JournalProtocol;
import org.apache.pekko.persistence.PersistentEnvelope;
import org.apache.pekko.persistence.PersistentRepr;
import org.apache.pekko.persistence.journal.Tagged;
import scala.jdk.javaapi.CollectionConverters;

/** The events of any journal plug-in, which has to run without its event adapters. */
final class PluginEvents implements OtherStore {
  private static final int PAGE = 64;

  /** How many numbers a page covers after one that had no events. */
  private static final int PAGE_IN_GAP = 1024;

  private final PluginActor journal;
  private final Consumer<Consumer<String>> ids;
  private final BiFunction<String, Object, Set<String>> tagger;
  private final EventConversion conversion;
  private final Payloads payloads;

  PluginEvents(
      PluginActor journal,
      Consumer<Consumer<String>> ids,
      BiFunction<String, Object, Set<String>> tagger) {
    this.journal = journal;
    this.ids = ids;
    this.tagger = tagger;
    this.conversion = new EventConversion(journal.system());
    this.payloads = new Payloads(journal.system());
  }

  private record Page(List<PersistentRepr> events, long highest) {}

  @Override
  public void forEach(Consumer<Item> receiver) {
    ids.accept(id -> read(id, receiver));
  }

  /**
   * Pages are ranges of sequence numbers. With a limit on the count instead, an empty page would
   * not prove the end, because a plug-in may count deleted events too.
   */
  private void read(String id, Consumer<Item> receiver) {
    long last = 0;
    long covered = 0;
    int width = PAGE;
    Page page;
    do {
      page = replay(id, covered + 1, covered + width);
      covered += width;
      width = page.events().isEmpty() ? PAGE_IN_GAP : PAGE;
      for (PersistentRepr event : page.events()) {
        if (event.sequenceNr() <= last) {
          throw OperatorException.refused(
              "'"
                  + id
                  + "' repeats the sequence number "
                  + event.sequenceNr()
                  + ". Remove the events of its second writer.");
        }
        last = event.sequenceNr();
        Object payload = event.payload();
        Object tagged =
            payload instanceof Tagged ? payload : new Tagged(payload, tagger.apply(id, payload));
        receiver.accept(new Item.Event(id, 0, conversion.toStored(event.withPayload(tagged), 0).join()));
      }
    } while (covered < page.highest());
    if (last < page.highest()) {
      receiver.accept(new Item.Highest(id, page.highest()));
    }
  }

  private Page replay(String id, long from, long to) {
    List<Object> replies =
        journal.ask(
            "read the events of '" + id + "'",
            self -> new JournalProtocol.ReplayMessages(from, to, Long.MAX_VALUE, id, self),
            JournalProtocol.ReplayedMessage.class::isInstance,
            JournalProtocol.RecoverySuccess.class);
    int count = replies.size() - 1;
    return new Page(
        replies.stream()
            .limit(count)
            .map(it -> ((JournalProtocol.ReplayedMessage) it).persistent())
            .toList(),
        ((JournalProtocol.RecoverySuccess) replies.get(count)).highestSequenceNr());
  }

  @Override
  public void write(Items items) {
    List<Item.Event> run = new ArrayList<>();
    items.forEach(
        item -> {
          boolean fits =
              item instanceof Item.Event next
                  && run.size() < PAGE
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
    PersistentRepr event = conversion.toPersistent(item.id(), item.event()).join();
    List<String> tags = item.event().tags();
    return tags.isEmpty()
        ? event
        : event.withPayload(new Tagged(event.payload(), new TreeSet<>(tags)));
  }

  /** A plug-in learns a sequence number only from an event, so one is written and deleted. */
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

  /** Writes those of the events that are above the journal's highest sequence number. */
  private void append(String id, List<PersistentRepr> events) {
    long highest = replay(id, 1, 0).highest();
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
            payloads.serialize(payloads.deserialize(it.payload()).join()).join(),
            metadata == null ? null : payloads.serialize(payloads.deserialize(metadata).join()).join(),
            List.of(),
            0));
  }
}
