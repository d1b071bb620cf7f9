package io.pekkoraft.journal.query;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.dataformat.cbor.databind.CBORMapper;
import io.pekkoraft.journal.RaftJournal;
import io.pekkoraft.journal.admin.IdPage;
import io.pekkoraft.journal.admin.ItemPage;
import io.pekkoraft.journal.admin.JournalAdmin;
import io.pekkoraft.journal.admin.StoredItem;
import io.pekkoraft.journal.admin.TypeSize;
import io.pekkoraft.journal.client.JournalClient;
import io.pekkoraft.journal.group.JournalGroup;
import io.pekkoraft.journal.protocol.EntitySnapshot;
import io.pekkoraft.journal.protocol.Partitioning;
import io.pekkoraft.journal.protocol.SerializedValue;
import io.pekkoraft.journal.protocol.Stamps;
import io.pekkoraft.testkit.fullstack.QuietLog;
import java.io.IOException;
import java.math.BigDecimal;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pekko.persistence.query.Offset;
import org.apache.pekko.persistence.query.javadsl.DurableStateStorePagedPersistenceIdsQuery;
import org.apache.pekko.persistence.state.DurableStateStoreRegistry;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.extension.ExtendWith;

/** Inspects a journal with four partitions from the client-only node b. */
@ExtendWith(QuietLog.class)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("pekko-internals")
@Tag("slow")
class JournalInspectionTest {
  public record InJson(String product, int count) {}

  public record InCbor(String product, Instant time) {}

  private final QueryCluster world =
      new QueryCluster(
          QueryCluster.partitioned(4, "")
              .config(
                  "pekko.actor.serialization-bindings { \"%s\" = jackson-json, \"%s\" = jackson-cbor }"
                      .formatted(InJson.class.getName(), InCbor.class.getName())));

  @AfterAll
  void close() {
    world.close();
  }

  private void change(String id, Function<JournalClient, CompletionStage<Void>> change) {
    world.ask(
        "b",
        system -> change.apply(JournalGroup.of(system).clients().of(id)).thenApply(done -> true));
  }

  private void snapshot(String id, long number, String state) {
    change(
        id,
        client ->
            client.saveSnapshot(id, new EntitySnapshot(number, 7, world.serialize(state), null)));
  }

  private void state(String id) {
    change(id, client -> client.upsertState(id, 1, world.serialize("state"), ""));
  }

  @Test
  void paging_lists_each_id_that_has_data_exactly_once() {
    List<String> expected = new ArrayList<>(List.of("Page|é", "Page|" + "x".repeat(200), "Page|"));
    IntStream.range(0, 40).forEach(i -> expected.add("Page|" + i * 37));
    Stream.concat(expected.stream(), Stream.of("P", "Pagd|1", "Pagf|1", "Page|gone"))
        .forEach(id -> world.store(id, "", "1", "2"));
    snapshot("Page|0", 2, "12");
    snapshot("Page|snapshot", 2, "12");
    state("Page|state");
    state("Page|gone");
    expected.addAll(List.of("Page|snapshot", "Page|state"));
    change("Page|gone", client -> client.deleteTo("Page|gone", 2));
    change("Page|gone", client -> client.deleteState("Page|gone", 2));

    List<String> listed = new ArrayList<>();
    for (Optional<String> next = Optional.of(""); next.isPresent(); ) {
      String after = next.get();
      IdPage page = world.admin("b", admin -> admin.ids("Page|", after, 5));
      assertThat(page.ids()).hasSize(5);
      listed.addAll(page.ids());
      next = page.next();
    }
    assertThat(listed).containsExactlyInAnyOrderElementsOf(expected);
  }

  @Test
  void pekkos_paged_queries_list_the_ids_of_events_and_of_states_separately() {
    List.of("Paged|1", "Paged|2", "Paged|3").forEach(id -> world.store(id, "", "1"));
    state("Paged|4");
    state("Paged|5");
    state("pekko-raft-projection|p|k");
    DurableStateStorePagedPersistenceIdsQuery<?> states =
        world.cluster.on(
            "b",
            system ->
                DurableStateStoreRegistry.get(system)
                    .getDurableStateStoreFor(
                        DurableStateStorePagedPersistenceIdsQuery.class,
                        RaftJournal.STATE_PLUGIN_ID));

    assertThat(world.all("b", world.journal("b").currentPersistenceIds(Optional.of("Paged|1"), 2)))
        .containsExactly("Paged|2", "Paged|3");
    assertThat(world.all("b", world.journal("b").currentPersistenceIds(Optional.empty(), 0)))
        .isEmpty();
    assertThat(world.all("b", states.currentPersistenceIds(Optional.empty(), Long.MAX_VALUE)))
        .containsSequence("Paged|4", "Paged|5")
        .doesNotContain("Paged|1", "pekko-raft-projection|p|k");
  }

  @Test
  void a_stored_value_is_shown_as_json_if_jackson_can_read_it_and_otherwise_as_text() {
    world.store(
        "Shown|1",
        "shown",
        "",
        null,
        List.of(
            world.serialize(new InJson("tea", 2)),
            world.serialize(new InCbor("tea", Instant.EPOCH)),
            new SerializedValue(999, "Gone", "raw".getBytes(UTF_8)),
            world.serialize("plain")));
    state("Shown|2");

    List<StoredItem> items = world.admin("b", admin -> admin.events("Shown|1", 1, 10)).items();
    assertThat(items.get(0).json()).hasValue("{\"product\":\"tea\",\"count\":2}");
    assertThat(items.get(1).json().orElseThrow()).contains("\"time\":\"1970-01-01T00:00:00Z\"");
    assertThat(items.get(2).problem().orElseThrow()).contains("999 cannot read");
    assertThat(items.get(2).text()).hasValue("raw");
    assertThat(items.get(3).text()).hasValue("plain");
    assertThat(world.admin("b", admin -> admin.events("Shown|1", 2, 1)).next()).hasValue(3L);
    assertThat(world.admin("b", admin -> admin.state("Shown|2")).orElseThrow().text())
        .hasValue("state");
  }

  private StoredItem shown(String id, SerializedValue value) {
    world.store(id, "", "", null, List.of(value));
    return world.admin("b", admin -> admin.events(id, 1, 1)).items().get(0);
  }

  private SerializedValue storedAs(Object sample, byte[] bytes) {
    SerializedValue value = world.serialize(sample);
    return new SerializedValue(value.serializerId(), value.manifest(), bytes);
  }

  @Test
  void json_keeps_its_decimals_and_the_fields_that_the_class_no_longer_has() throws IOException {
    String json = "{\"amount\":100.00,\"email\":\"a@example.org\"}";
    byte[] cbor =
        new CBORMapper()
            .writeValueAsBytes(
                new TreeMap<String, Object>(
                    Map.of("amount", new BigDecimal("100.00"), "email", "a@example.org")));

    assertThat(shown("Exact|1", storedAs(new InJson("", 0), json.getBytes(UTF_8))).json())
        .hasValue(json);
    assertThat(shown("Exact|2", storedAs(new InCbor("", Instant.EPOCH), cbor)).json())
        .hasValue(json);
  }

  @Test
  void a_compressed_value_is_expanded_only_up_to_the_display_limit() {
    InJson large = new InJson("x".repeat(4 << 20), 1);
    byte[] gzip = world.serialize(large).bytes();
    gzip[gzip.length - 1]++; // corrupts the end, so that reading the whole value would fail
    byte[] lz4 = HexFormat.of().parseHex("87d96df6" + "01000000");

    StoredItem item = shown("Packed|1", storedAs(large, gzip));
    assertThat(item.problem()).hasValue("It is cut after 262144 characters.");
    assertThat(item.text().orElseThrow()).startsWith("{\"product\":\"xxx");
    assertThat(shown("Packed|2", storedAs(large, lz4)).problem())
        .hasValue("It is too large to show.");
  }

  @Test
  void large_values_are_truncated_and_make_the_page_end_early() {
    IntStream.range(0, 4).forEach(i -> snapshot("Large|1", i, "x".repeat(600_000)));
    snapshot("Large|1", 4, "x".repeat(9 << 20));

    ItemPage page =
        world.ask(
            "b", system -> JournalAdmin.get(system).snapshots("Large|1", Long.MAX_VALUE, 1000));
    assertThat(page.items()).extracting(StoredItem::number).containsExactly(4L, 3L, 2L);
    assertThat(page.items()).allMatch(item -> item.problem().isPresent());
    assertThat(page.toString()).hasSizeLessThan(600_000);
    assertThat(page.next()).hasValue(1L);
  }

  @Test
  void sizes_and_the_end_offset_are_computed_across_several_pages() {
    world.store("Sized|2", "sized", "first");
    int slice = Stamps.sliceOf("Sized|2");
    Offset first = world.admin("b", admin -> admin.endOfTag("sized"));
    IntStream.range(0, 9)
        .forEach(i ->
            world.store("Sized|1", "sized", Collections.nCopies(1000, "e").toArray(String[]::new)));
    snapshot("Sized|1", 1, "x".repeat(2_000_000));
    state("Sized|3");

    TypeSize size =
        world.admin("b", JournalAdmin::sizes).stream()
            .filter(it -> it.entityType().equals("Sized"))
            .findFirst()
            .orElseThrow();
    assertThat(List.of(size.events(), size.snapshots(), size.states()))
        .containsExactly(9001L, 1L, 1L);
    assertThat(size.bytes()).isBetween(2_300_000L, 2_700_000L);
    assertThat(world.<Offset>admin("b", admin -> admin.endOfSlices("Sized", slice, slice)))
        .isEqualTo(first);
  }

  @Test
  void a_query_from_the_end_offset_of_a_tag_returns_only_events_that_were_written_later() {
    assertThat(world.<Offset>admin("b", admin -> admin.endOfTag("end")))
        .isEqualTo(Offset.noOffset());
    List.of(0, 3, 1)
        .forEach(i ->
            world.store(QueryCluster.idIn(new Partitioning("journal", 4), "End", i), "end", "old"));
    Offset end = world.admin("b", admin -> admin.endOfTag("end"));
    world.store("End|new", "end", "new");

    assertThat(
            world
                .all("b", world.journal("b").currentEventsByTag("end", Offset.noOffset()))
                .get(2)
                .offset())
        .isEqualTo(end);
    assertThat(world.all("b", world.journal("b").currentEventsByTag("end", end)))
        .extracting(it -> it.event())
        .containsExactly("new");
  }

  @Test
  void wrong_arguments_are_refused() {
    assertThat(world.refusal("b", admin -> admin.ids("", "", 0))).contains("from 1 to 1000");
    assertThat(world.refusal("b", admin -> admin.events("x", 1, 1001))).contains("from 1 to 1000");
    assertThat(
            world.refusal(
                "b", admin -> admin.withTimeout(ChronoUnit.FOREVER.getDuration()).state("")))
        .contains("must not be empty");
    assertThat(world.refusal("b", admin -> admin.withTimeout(Duration.ZERO).sizes()))
        .contains("in time");
    assertThat(world.refusal("b", admin -> admin.erase(List.of("x", ""), QueryCluster.LIMIT)))
        .contains("must not be empty");
    assertThat(world.refusal("b", admin -> admin.endOfSlices("x", 0, 1024)))
        .contains("between 0 and 1023");
  }

  @Test
  void paging_ends_at_the_lowest_and_the_highest_sequence_number() {
    snapshot("Ends|1", 0, "empty");
    world.store("Ends|1", "", "1");

    ItemPage snapshots = world.admin("b", admin -> admin.snapshots("Ends|1", Long.MAX_VALUE, 5));
    assertThat(snapshots.items()).extracting(StoredItem::number).containsExactly(0L);
    assertThat(snapshots.next()).isEmpty();
    assertThat(world.admin("b", admin -> admin.events("Ends|1", -1, 5)).items()).hasSize(1);
    assertThat(world.admin("b", admin -> admin.events("Ends|1", Long.MAX_VALUE, 5)).items())
        .isEmpty();
  }
}
