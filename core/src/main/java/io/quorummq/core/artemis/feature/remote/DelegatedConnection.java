/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.remote;

import io.quorummq.core.artemis.security.DelegatedLogin;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.core.remoting.impl.invm.InVMConnection;
import org.apache.activemq.artemis.core.security.SecurityAuth;
import org.apache.activemq.artemis.spi.core.protocol.AbstractRemotingConnection;
import org.apache.activemq.artemis.spi.core.protocol.RemotingConnection;
import org.apache.activemq.artemis.utils.actors.ArtemisExecutor;
import org.jspecify.annotations.Nullable;

/**
 * Represents a client's connection on the owner of its queues. Closing it asks the client's shard to close the real
 * one, which then releases the client's messages and counts their delivery attempts. It extends Artemis' in-process
 * connection, with the client's address.
 */
final class DelegatedConnection extends AbstractRemotingConnection implements DelegatedLogin, SecurityAuth {
    private final Frame.Open client;
    private final Link link;

    DelegatedConnection(Frame.Open client, Link link, ArtemisExecutor executor) {
        super(new Transport(client, link, executor), executor);
        this.client = client;
        this.link = link;
        setClientID(client.clientId().isEmpty() ? null : client.clientId());
        transportConnection.setProtocolConnection(this);
    }

    @Override
    public String account() {
        return client.account();
    }

    @Override
    public @Nullable String getUsername() {
        return account().isEmpty() ? null : account();
    }

    @Override
    public @Nullable String getPassword() {
        return null;
    }

    @Override
    public RemotingConnection getRemotingConnection() {
        return this;
    }

    @Override
    public @Nullable String getSecurityDomain() {
        return null;
    }

    @Override
    public String getProtocolName() {
        return client.protocol();
    }

    @Override
    public void fail(@Nullable ActiveMQException reason, @Nullable String scaleDownTarget) {
        disconnectClient(reason == null ? "it has failed" : String.valueOf(reason.getMessage()));
    }

    @Override
    public void destroy() {
        transportConnection.forceClose();
    }

    @Override
    public void disconnect(boolean isCritical) {
        destroy();
    }

    @Override
    public void disconnect(@Nullable String scaleDownTarget, boolean isCritical) {
        destroy();
    }

    void disconnectClient(String reason) {
        link.send(new Frame.Disconnect(client.client(), reason));
    }

    /** Releases what the connection has created, such as the queues of non-durable subscriptions. */
    void onClosed() {
        destroyed = true;
        callClosingListeners();
    }

    /** Carries no data. */
    private static final class Transport extends InVMConnection {
        private final Frame.Open client;
        private final Link link;

        Transport(Frame.Open client, Link link, ArtemisExecutor executor) {
            super(0, null, null, executor);
            this.client = client;
            this.link = link;
        }

        @Override
        public String getRemoteAddress() {
            return client.address();
        }

        @Override
        public void forceClose() {
            link.send(new Frame.Disconnect(client.client(), "the shard of one of its queues has closed its consumer"));
        }

        @Override
        public void close() {
            forceClose();
        }
    }
}
