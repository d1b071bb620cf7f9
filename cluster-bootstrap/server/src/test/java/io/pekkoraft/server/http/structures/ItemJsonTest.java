package io.pekkoraft.server.http.structures;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.pekkoraft.structures.Answer.Item;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.apache.pekko.http.javadsl.model.HttpEntity;
import org.junit.jupiter.api.Test;

class ItemJsonTest {
  private static final LineCursor CURSOR = new LineCursor(10, 7, 0);

  @Test
  void a_small_page_has_its_entries_in_the_same_form_as_a_large_one() {
    List<Item> items =
        List.of(
            new Item("m/\"key\"", "é\n\\\0\uD83D\uDE00".getBytes(UTF_8), 1),
            new Item("m/binary", new byte[] {-1, 0}, 2),
            new Item("m/empty", new byte[0], 3));
    String inParts =
        items.stream()
            .map(item ->
                ItemJson.object("m/", item, Map.of())
                    .map(Supplier::get)
                    .collect(Collectors.joining()))
            .collect(Collectors.joining(","));

    HttpEntity.Strict page = (HttpEntity.Strict) ItemJson.page("m/", items, CURSOR, true);

    assertThat(page.getData().utf8String())
        .isEqualTo(
            "{\"entries\":[" + inParts + "],\"cursor\":\"a-7\",\"more\":true,\"revision\":7}");
  }

  @Test
  void a_large_page_is_rendered_while_it_is_sent() {
    List<Item> items = List.of(new Item("m/large", new byte[100_000], 1));
    assertThat(ItemJson.page("m/", items, CURSOR, false).isChunked()).isTrue();
  }
}
