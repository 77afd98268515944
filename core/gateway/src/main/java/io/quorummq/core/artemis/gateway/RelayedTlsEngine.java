/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.gateway;

import java.nio.ByteBuffer;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/** An engine whose handshake another node has completed. It provides the session and cannot process data. */
final class RelayedTlsEngine extends SSLEngine {
    private final SSLSession session;

    RelayedTlsEngine(SSLSession session) {
        this.session = session;
    }

    @Override
    public SSLSession getSession() {
        return session;
    }

    @Override
    public SSLEngineResult.HandshakeStatus getHandshakeStatus() {
        return SSLEngineResult.HandshakeStatus.NOT_HANDSHAKING;
    }

    @Override
    public String[] getSupportedCipherSuites() {
        return getEnabledCipherSuites();
    }

    @Override
    public String[] getEnabledCipherSuites() {
        return new String[] {session.getCipherSuite()};
    }

    @Override
    public String[] getSupportedProtocols() {
        return getEnabledProtocols();
    }

    @Override
    public String[] getEnabledProtocols() {
        return new String[] {session.getProtocol()};
    }

    @Override
    public @Nullable Runnable getDelegatedTask() {
        return null;
    }

    @Override
    public boolean isInboundDone() {
        return false;
    }

    @Override
    public boolean isOutboundDone() {
        return false;
    }

    @Override
    public boolean getUseClientMode() {
        return false;
    }

    @Override
    public boolean getNeedClientAuth() {
        return false;
    }

    @Override
    public boolean getWantClientAuth() {
        return false;
    }

    @Override
    public boolean getEnableSessionCreation() {
        return false;
    }

    @Override
    public SSLEngineResult wrap(ByteBuffer[] sources, int offset, int length, ByteBuffer target) {
        throw unsupported();
    }

    @Override
    public SSLEngineResult unwrap(ByteBuffer source, ByteBuffer[] targets, int offset, int length) {
        throw unsupported();
    }

    @Override
    public void beginHandshake() {
        throw unsupported();
    }

    @Override
    public void closeInbound() {
        throw unsupported();
    }

    @Override
    public void closeOutbound() {
        throw unsupported();
    }

    @Override
    public void setEnabledCipherSuites(String[] suites) {
        throw unsupported();
    }

    @Override
    public void setEnabledProtocols(String[] protocols) {
        throw unsupported();
    }

    @Override
    public void setUseClientMode(boolean isClient) {
        throw unsupported();
    }

    @Override
    public void setNeedClientAuth(boolean isNeeded) {
        throw unsupported();
    }

    @Override
    public void setWantClientAuth(boolean isWanted) {
        throw unsupported();
    }

    @Override
    public void setEnableSessionCreation(boolean isEnabled) {
        throw unsupported();
    }

    private static UnsupportedOperationException unsupported() {
        return new UnsupportedOperationException("the TLS connection of this client ends at another node");
    }
}
