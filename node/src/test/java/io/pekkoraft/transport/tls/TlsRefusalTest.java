package io.pekkoraft.transport.tls;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.handler.ssl.SslHandshakeTimeoutException;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;
import org.junit.jupiter.api.Test;

/** Why two processes could not agree on TLS. */
class TlsRefusalTest {

  @Test
  void only_what_certificates_cause_is_said_to_be_for_them() {
    assertThat(
            Tls.isForCertificate(
                new SSLHandshakeException("Received fatal alert: certificate_unknown")))
        .isTrue();
    assertThat(
            Tls.isForCertificate(
                new SSLException("Insufficient buffer remaining for AEAD cipher fragment (2)")))
        .isFalse();
    assertThat(Tls.isForCertificate(new SslHandshakeTimeoutException("late"))).isFalse();
  }
}
