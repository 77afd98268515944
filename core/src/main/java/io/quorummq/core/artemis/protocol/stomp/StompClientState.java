/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.stomp;

import io.quorummq.core.artemis.connection.flow.ConnectionDrain;
import io.quorummq.core.artemis.limit.ResourceLimitEngine;
import io.quorummq.core.artemis.message.AddedFields;
import io.quorummq.core.artemis.message.convert.IncomingBody;
import io.quorummq.core.artemis.storage.StorageCallback;
import java.util.Optional;
import java.util.function.Supplier;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.core.protocol.stomp.ActiveMQStompException;
import org.apache.activemq.artemis.core.protocol.stomp.Stomp;
import org.apache.activemq.artemis.core.protocol.stomp.StompConnection;
import org.apache.activemq.artemis.core.protocol.stomp.StompFrame;
import org.apache.activemq.artemis.core.protocol.stomp.StompSession;
import org.apache.activemq.artemis.core.protocol.stomp.VersionedStompFrameHandler;
import org.jspecify.annotations.Nullable;

/**
 * The state of a STOMP connection whose client has logged in. It holds the connection's subscriptions, transactions and
 * acknowledgements, and handles its frames.
 */
final class StompClientState {
    private final StompConnection connection;
    private final VersionedStompFrameHandler artemis;
    private final ResourceLimitEngine limits;
    private final StompSession session;
    private final StompDestinations destinations;
    private final StompTransactions transactions;
    private final StompAckHandler acknowledgements;
    private final StompSubscriptions subscriptions;
    private final StompMessageFrameFactory frames;
    private byte @Nullable [] detachedBody;

    StompClientState(
            StompConnection connection,
            VersionedStompFrameHandler artemis,
            ResourceLimitEngine limits,
            StompOptions options)
            throws ActiveMQStompException, ActiveMQException {
        this.connection = connection;
        this.artemis = artemis;
        this.limits = limits;
        this.session = connection.getSession();
        this.destinations =
                new StompDestinations(connection.getManager().getServer(), session.getCoreSession(), options);
        this.transactions = new StompTransactions(connection, artemis, session.getContext());
        ConnectionDrain.of(connection).ifPresent(drain -> drain.followWritesOf(session.getContext()));
        this.acknowledgements = new StompAckHandler(connection, session, limits);
        this.subscriptions = new StompSubscriptions(connection, artemis, session, destinations, acknowledgements);
        this.frames = new StompMessageFrameFactory(connection, destinations);
    }

    StompTransactions transactions() {
        return transactions;
    }

    StompSubscriptions subscriptions() {
        return subscriptions;
    }

    StompMessageFrameFactory frames() {
        return frames;
    }

    /**
     * Handles a frame so that its response is sent only when this frame and all earlier ones are durable. A failure
     * also fails the frame's transaction.
     */
    @Nullable
    StompFrame perform(StompFrame request, Supplier<@Nullable StompFrame> handler) {
        var storage = connection.getManager().getServer().getStorageManager();
        storage.setContext(session.getContext());
        var response = handler.get();
        storage.setContext(session.getContext());
        if (response != null && response.getCommand().equals(Stomp.Responses.ERROR)) {
            transactions.fail(request, response);
        }
        return response;
    }

    /** Runs the action when all frames so far are durable; closes the connection if storing fails. */
    void whenDurable(Runnable action) {
        session.getContext().executeOnCompletion(new StorageCallback(action, (code, message) -> connection.destroy()));
    }

    @Nullable
    StompFrame send(StompFrame request) throws ActiveMQStompException {
        // Artemis would confirm a message for an unknown transaction, and discard it.
        transactions.requireOpenIfNamed(request);
        if (!destinations.resolveTemporary(request)) {
            return null;
        }
        AddedFields.removeFromFrame(request.getHeadersMap());
        destinations.prepareSend(request);
        StompFrame error;
        detachedBody = IncomingBody.detach(request);
        try {
            error = artemis.onSend(request);
        } finally {
            detachedBody = null;
        }
        var rejection = error == null
                ? Optional.<ActiveMQException>empty()
                : limits.of(connection).takeRejectedSend();
        if (rejection.isPresent()) {
            throw new ActiveMQStompException(
                    connection, String.valueOf(rejection.get().getMessage()));
        }
        return error;
    }

    byte @Nullable [] detachedBody() {
        return detachedBody;
    }

    /** Handles an ACK or a NACK frame. */
    @Nullable
    StompFrame settle(StompFrame request) throws Exception {
        acknowledgements.settle(request, transactions.requireOpenIfNamed(request));
        return null;
    }

    void stopDelivery() {
        session.getCoreSession().stop();
    }
}
