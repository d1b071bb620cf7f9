package io.pekkoraft.transport.tls;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.handler.ssl.SslHandshakeTimeoutException;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;
import org.junit.jupiter.api.Test;

/** Tests the classification of failed TLS handshakes. */
class TlsRefusalTest {

  @Test
  void timeouts_and_aborted_handshakes_are_not_blamed_on_certificates() {
    assertThat(
            Tls.isCertificateFailure(
                new SSLHandshakeException("Received fatal alert: certificate_unknown")))
        .isTrue();
    assertThat(
            Tls.isCertificateFailure(
                new SSLException("Insufficient buffer remaining for AEAD cipher fragment (2)")))
        .isFalse();
    assertThat(Tls.isCertificateFailure(new SslHandshakeTimeoutException("late"))).isFalse();
  }
}
