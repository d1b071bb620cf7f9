package io.pekkoraft.journal.migration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pekkoraft.cluster.OperatorException;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Reads files of persistence ids in the formats that editors, shells and database tools write. */
class ListedIdsTest {
  @TempDir Path directory;

  private ListedIds read(String text, String encoding) throws IOException {
    return ListedIds.read(
        Files.writeString(directory.resolve("ids"), text, Charset.forName(encoding)));
  }

  private static void assertImports(ListedIds ids, String... source) {
    assertThat(ids.lookUp(Set.of(source)::contains)).isEmpty();
    assertThat(ids.ids()).containsExactlyInAnyOrder(source);
  }

  @ParameterizedTest
  @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
  void a_byte_order_mark_is_not_part_of_the_first_id(String encoding) throws IOException {
    assertImports(read("\uFEFFCart|1\r\nCart|é\r\n", encoding), "Cart|1", "Cart|é");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        " Cart|1\n Cart|2\n\n",
        "Cart|1\t\rCart|2\u00A0\r  \r",
        "\"Cart|1\"\n\"Cart|2\"",
        "Cart|1\n\uFEFFCart|2\nCart|1\n"
      })
  void blanks_quotes_and_repetitions_do_not_matter(String text) throws IOException {
    assertImports(read(text, "UTF-8"), "Cart|1", "Cart|2");
  }

  @Test
  void blanks_and_quotes_that_belong_to_an_id_are_kept() throws IOException {
    assertImports(read("a \na\n\"b\"\n\"c \"\"d\"\"\"\n", "UTF-8"), "a", "a ", "\"b\"", "c \"d\"");
  }

  @Test
  void two_different_lines_never_match_the_same_id() throws IOException {
    assertThat(read(" a\n a \n", "UTF-8").lookUp(Set.of("a", "a ")::contains))
        .containsExactly(" a ");
  }

  @Test
  void the_header_and_footer_of_a_table_are_reported_as_missing_ids() throws IOException {
    assertThat(read(" id \n----\n Cart|1\n(1 row)\n", "UTF-8").lookUp("Cart|1"::equals))
        .containsExactlyInAnyOrder(" id ", "----", "(1 row)");
  }

  @ParameterizedTest
  @ValueSource(strings = {"ISO-8859-1", "UTF-16LE"})
  void an_encoding_that_would_have_to_be_guessed_is_refused(String encoding) {
    assertThatThrownBy(() -> read("Cart|" + (encoding.startsWith("ISO") ? "é" : "1"), encoding))
        .isInstanceOf(OperatorException.class)
        .hasMessageContaining("not text in UTF-8");
  }
}
