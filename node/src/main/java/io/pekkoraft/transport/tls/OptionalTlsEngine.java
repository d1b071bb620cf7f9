package io.pekkoraft.transport.tls;

import java.nio.ByteBuffer;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLEngineResult.Status;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * Lets Artery's TLS transport talk to processes without TLS, which Artery cannot do by itself. As a
 * client, this engine copies bytes unchanged. As a server, it does so unless the first byte begins
 * TLS. Like Pekko's streams, it uses only the first of several buffers. Not thread-safe.
 */
final class OptionalTlsEngine extends SSLEngine {
  private enum Kind {
    UNDECIDED,
    PLAIN,
    TLS
  }

  private final SSLEngine tls;
  private Kind kind = Kind.UNDECIDED;

  /** Whether a connection without TLS has ended. Artery never uses a half-closed one. */
  private boolean isClosed;

  OptionalTlsEngine(SSLEngine tls) {
    this.tls = tls;
  }

  @Override
  public SSLEngineResult wrap(ByteBuffer[] from, int offset, int length, ByteBuffer to)
      throws SSLException {
    if (kind == Kind.UNDECIDED && !getUseClientMode() && !isClosed) {
      return new SSLEngineResult(Status.OK, getHandshakeStatus(), 0, 0);
    }
    return kind == Kind.TLS ? tls.wrap(from, offset, length, to) : copy(from[offset], to);
  }

  @Override
  public SSLEngineResult unwrap(ByteBuffer from, ByteBuffer[] to, int offset, int length)
      throws SSLException {
    if (kind == Kind.UNDECIDED && !getUseClientMode() && !isClosed) {
      if (!from.hasRemaining()) {
        return new SSLEngineResult(Status.BUFFER_UNDERFLOW, getHandshakeStatus(), 0, 0);
      }
      if (PlainText.beginsTls(from.get(from.position()))) {
        kind = Kind.TLS;
      }
    }
    return kind == Kind.TLS ? tls.unwrap(from, to, offset, length) : copy(from, to[offset]);
  }

  /** The first call reports a finished handshake, for which Pekko waits before it sends. */
  private SSLEngineResult copy(ByteBuffer from, ByteBuffer to) {
    if (isClosed) {
      return new SSLEngineResult(Status.CLOSED, HandshakeStatus.NOT_HANDSHAKING, 0, 0);
    }
    HandshakeStatus handshake =
        kind == Kind.UNDECIDED ? HandshakeStatus.FINISHED : HandshakeStatus.NOT_HANDSHAKING;
    kind = Kind.PLAIN;
    int bytes = Math.min(from.remaining(), to.remaining());
    to.put(from.slice(from.position(), bytes));
    from.position(from.position() + bytes);
    Status status = bytes == 0 && from.hasRemaining() ? Status.BUFFER_OVERFLOW : Status.OK;
    return new SSLEngineResult(status, handshake, bytes, bytes);
  }

  @Override
  public HandshakeStatus getHandshakeStatus() {
    if (kind == Kind.TLS) {
      return tls.getHandshakeStatus();
    }
    if (kind == Kind.PLAIN || isClosed) {
      return HandshakeStatus.NOT_HANDSHAKING;
    }
    return getUseClientMode() ? HandshakeStatus.NEED_WRAP : HandshakeStatus.NEED_UNWRAP;
  }

  /** Does nothing, because the TLS engine begins by itself when it gets the first record. */
  @Override
  public void beginHandshake() {}

  @Override
  public void closeInbound() throws SSLException {
    isClosed = true;
    if (kind == Kind.TLS) {
      tls.closeInbound();
    }
  }

  @Override
  public void closeOutbound() {
    isClosed = true;
    if (kind == Kind.TLS) {
      tls.closeOutbound();
    }
  }

  @Override
  public boolean isInboundDone() {
    return kind == Kind.TLS ? tls.isInboundDone() : isClosed;
  }

  @Override
  public boolean isOutboundDone() {
    return kind == Kind.TLS ? tls.isOutboundDone() : isClosed;
  }

  // --- the rest is left to the TLS engine

  @Override
  public @Nullable Runnable getDelegatedTask() {
    return tls.getDelegatedTask();
  }

  @Override
  public SSLSession getSession() {
    return tls.getSession();
  }

  @Override
  public String[] getSupportedCipherSuites() {
    return tls.getSupportedCipherSuites();
  }

  @Override
  public String[] getEnabledCipherSuites() {
    return tls.getEnabledCipherSuites();
  }

  @Override
  public void setEnabledCipherSuites(String[] suites) {
    tls.setEnabledCipherSuites(suites);
  }

  @Override
  public String[] getSupportedProtocols() {
    return tls.getSupportedProtocols();
  }

  @Override
  public String[] getEnabledProtocols() {
    return tls.getEnabledProtocols();
  }

  @Override
  public void setEnabledProtocols(String[] protocols) {
    tls.setEnabledProtocols(protocols);
  }

  @Override
  public void setUseClientMode(boolean isOn) {
    tls.setUseClientMode(isOn);
  }

  @Override
  public boolean getUseClientMode() {
    return tls.getUseClientMode();
  }

  @Override
  public void setNeedClientAuth(boolean isOn) {
    tls.setNeedClientAuth(isOn);
  }

  @Override
  public boolean getNeedClientAuth() {
    return tls.getNeedClientAuth();
  }

  @Override
  public void setWantClientAuth(boolean isOn) {
    tls.setWantClientAuth(isOn);
  }

  @Override
  public boolean getWantClientAuth() {
    return tls.getWantClientAuth();
  }

  @Override
  public void setEnableSessionCreation(boolean isOn) {
    tls.setEnableSessionCreation(isOn);
  }

  @Override
  public boolean getEnableSessionCreation() {
    return tls.getEnableSessionCreation();
  }
}
