package io.pekkoraft.transport.tls;

import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.PublicKey;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class GroupSecretTest {
  private static final String SECRET = "0123456789abcdefABCDEF0123456789";
  private static final String OTHER = GroupSecret.random();
  private static final Config NO_FILE = withFile("");

  private static PublicKey key;
  @TempDir Path temp;

  @BeforeAll
  static void create() throws GeneralSecurityException {
    key = SecretCertificate.newKeys().getPublic();
  }

  private static Config withFile(String file) {
    return ConfigFactory.parseMap(Map.of("pekko-raft.secret.file", file));
  }

  private static List<String> tags(Config config, Map<String, String> environment)
      throws GeneralSecurityException {
    return Objects.requireNonNull(GroupSecret.read(config, environment)).tags(key);
  }

  private static List<String> tags(String variable) throws GeneralSecurityException {
    return tags(NO_FILE, Map.of(GroupSecret.VARIABLE, variable));
  }

  private String file(byte[] content) throws Exception {
    return Files.write(temp.resolve("secret"), content).toString();
  }

  @ParameterizedTest
  @ValueSource(strings = {"%s", "%s\n", "%s\r\n", "\uFEFF%s\r\n\r\n", "  \"%s\"", "'%s'\n"})
  void a_file_gives_the_same_secret_as_the_variable_however_it_was_saved(String form)
      throws Exception {
    String file = file(form.formatted(SECRET).getBytes(UTF_8));
    assertThat(tags(withFile(file), Map.of())).isEqualTo(tags(SECRET)).isNotEqualTo(tags(OTHER));
  }

  @Test
  void a_file_that_powershell_has_written_is_read() throws Exception {
    String file = file(("\uFEFF" + SECRET + "\r\n").getBytes(UTF_16LE));
    assertThat(tags(NO_FILE, Map.of(GroupSecret.FILE_VARIABLE, '"' + file + '"')))
        .isEqualTo(tags(SECRET));
  }

  @ParameterizedTest
  @ValueSource(strings = {",", ", ", " ", "\r\n"})
  void two_secrets_give_two_tags(String separator) throws Exception {
    assertThat(tags(SECRET + separator + OTHER))
        .containsExactly(tags(SECRET).get(0), tags(OTHER).get(0));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "0123456789abcdef0123456789abcde",
        SECRET + ",hunter2",
        "${THE_SECRET_OF_THE_GROUP_IN_PRODUCTION}",
        "REPLACE_WITH_THE_OUTPUT_OF_raft_secret",
        "/run/secrets/pekko-raft/raft-secret",
        "0000000000000000000000000000000000000000000000000000000000000000",
        SECRET + "\n----------------------------------------",
        "correct horse battery staple and some more words",
        SECRET + "," + SECRET + "," + SECRET + "," + SECRET + "," + SECRET
      })
  void a_short_secret_or_other_text_is_refused_without_being_quoted(String text) {
    assertThatIllegalStateException()
        .isThrownBy(() -> tags(text))
        .withMessageContainingAll("at least 32", "raft secret")
        .withMessageNotContaining(text.substring(0, 7));
  }

  @Test
  void an_empty_variable_is_refused_instead_of_meaning_no_secret() {
    assertThatIllegalStateException().isThrownBy(() -> tags("")).withMessageContaining("is empty");
  }

  @Test
  void a_secret_in_the_variable_for_the_file_is_not_quoted() {
    assertThatIllegalStateException()
        .isThrownBy(() -> tags(NO_FILE, Map.of(GroupSecret.FILE_VARIABLE, OTHER)))
        .withMessageContainingAll(GroupSecret.FILE_VARIABLE, "does not exist")
        .withMessageNotContaining(OTHER)
        .withNoCause();
  }

  @Test
  void the_name_of_a_file_is_not_taken_for_the_secret() throws Exception {
    String file = Files.createFile(temp.resolve(OTHER)).toString();
    assertThatIllegalStateException()
        .isThrownBy(() -> tags(file))
        .withMessageContaining("belongs in PEKKO_RAFT_SECRET_FILE");
  }

  @Test
  void an_empty_variable_beside_the_file_is_ignored() throws Exception {
    String file = file(OTHER.getBytes(UTF_8));
    assertThat(tags(NO_FILE, Map.of(GroupSecret.VARIABLE, "", GroupSecret.FILE_VARIABLE, file)))
        .isEqualTo(tags(OTHER));
  }

  @Test
  void a_variable_overrides_the_setting_but_not_the_other_variable() throws Exception {
    String file = file(OTHER.getBytes(UTF_8));
    assertThat(tags(withFile(file), Map.of(GroupSecret.VARIABLE, SECRET))).isEqualTo(tags(SECRET));
    Map<String, String> both =
        Map.of(GroupSecret.VARIABLE, SECRET, GroupSecret.FILE_VARIABLE, file);
    assertThatIllegalStateException()
        .isThrownBy(() -> tags(NO_FILE, both))
        .withMessageContaining("both set");
  }
}
