package io.pekkoraft.transport.tls;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import org.junit.jupiter.api.Test;

class CertificateNamesTest {
  private final CertificateNames names =
      new CertificateNames(
          Set.of("a.shop.example", "*.pods.example", "10.0.0.1", "fd00:0:0:0:0:0:0:1"));

  @Test
  void host_names_match_ignoring_case_and_ip_addresses_match_in_any_notation() {
    assertThat(names.include("A.shop.example")).isTrue();
    assertThat(names.include("10.0.0.1")).isTrue();
    assertThat(names.include("fd00::1")).isTrue();
    assertThat(names.include("b.shop.example")).isFalse();
    assertThat(names.include("10.0.0.2")).isFalse();
    assertThat(names.include("fd00::2")).isFalse();
    assertThat(names.include("")).isFalse();
  }

  @Test
  void a_wildcard_matches_exactly_one_label() {
    assertThat(names.include("x.pods.example")).isTrue();
    assertThat(names.include("x.y.pods.example")).isFalse();
    assertThat(names.include("pods.example")).isFalse();
    assertThat(names.include(".pods.example")).isFalse();
  }
}
