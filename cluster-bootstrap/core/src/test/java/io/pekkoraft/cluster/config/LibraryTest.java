package io.pekkoraft.cluster.config;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.pekkoraft.cluster.OperatorException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests the version check with made-up requirements. {@code OtherLibrariesIT} uses real old jars.
 */
class LibraryTest {
  private static final ClassLoader LOADER = LibraryTest.class.getClassLoader();

  @ParameterizedTest
  @CsvSource({"org.slf4j.LaterClass,", "org.slf4j.Logger, laterMethod"})
  void the_error_for_an_old_library_names_its_jar_and_the_required_version(
      String neededClass, @Nullable String method) {
    Library library = new Library("SLF4J", "9.0", "org.slf4j.Logger", neededClass, method);

    assertThatThrownBy(() -> library.require("a member", LOADER))
        .isInstanceOf(OperatorException.class)
        .hasMessageMatching(
            "a member needs SLF4J 9.0 or newer, .* in slf4j-api-2[0-9.]+jar\\. See .*");
  }

  @ParameterizedTest
  @CsvSource({
    "org.slf4j.Logger, org.slf4j.Marker,",
    "org.slf4j.Logger, org.slf4j.Logger, atInfo",
    "absent.Library, absent.LaterClass,"
  })
  void a_library_that_is_new_enough_or_absent_passes(
      String anyClass, String neededClass, @Nullable String method) {
    Library library = new Library("it", "1.0", anyClass, neededClass, method);

    assertThatCode(() -> library.require("a member", LOADER)).doesNotThrowAnyException();
  }
}
