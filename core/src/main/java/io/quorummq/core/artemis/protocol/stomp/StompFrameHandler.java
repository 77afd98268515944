/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.stomp;

import io.quorummq.core.artemis.extension.ArtemisFields;
import io.quorummq.core.artemis.limit.ResourceLimitEngine;
import io.quorummq.core.artemis.message.convert.EncodingFailures;
import io.quorummq.core.artemis.message.convert.IncomingBody;
import io.quorummq.core.thread.BackgroundTasks;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Executor;
import org.apache.activemq.artemis.api.core.ActiveMQBuffer;
import org.apache.activemq.artemis.api.core.ActiveMQBuffers;
import org.apache.activemq.artemis.api.core.ActiveMQException;
import org.apache.activemq.artemis.api.core.ICoreMessage;
import org.apache.activemq.artemis.core.protocol.stomp.ActiveMQStompException;
import org.apache.activemq.artemis.core.protocol.stomp.Stomp;
import org.apache.activemq.artemis.core.protocol.stomp.StompConnection;
import org.apache.activemq.artemis.core.protocol.stomp.StompFrame;
import org.apache.activemq.artemis.core.protocol.stomp.StompPostReceiptFunction;
import org.apache.activemq.artemis.core.protocol.stomp.StompSubscription;
import org.apache.activemq.artemis.core.protocol.stomp.VersionedStompFrameHandler;
import org.apache.activemq.artemis.core.protocol.stomp.v12.StompFrameHandlerV12;
import org.apache.activemq.artemis.core.server.ServerConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Handles the frames of one STOMP connection by wrapping Artemis' handler for the negotiated version. It is called on
 * the executor of the connection's input.
 */
final class StompFrameHandler extends VersionedStompFrameHandler implements IncomingBody.Keeper {
    /** Lets a client finish writing an oversized frame. Closing earlier would reset the connection before it has read the error. */
    private static final Duration CLOSE_DELAY = Duration.ofSeconds(5);

    private final Executor input;
    private final ResourceLimitEngine limits;
    private final StompFrameReader reader;
    private final StompOptions options;
    private volatile VersionedStompFrameHandler artemis;
    private volatile @Nullable StompClientState client;
    private boolean isNegotiated;
    private boolean isClosing;

    /** A DISCONNECT frame that has waited for the earlier frames and is handled next. */
    private @Nullable StompFrame dueDisconnect;

    StompFrameHandler(StompConnection connection, ResourceLimitEngine limits, StompOptions options, Executor input) {
        super(
                connection,
                connection.getManager().getServer().getScheduledPool(),
                connection.getManager().getServer().getExecutorFactory());
        this.input = input;
        this.limits = limits;
        this.reader = new StompFrameReader(options.frameBytesMax());
        this.options = options;
        this.artemis = connection.getFrameHandler();
    }

    Executor input() {
        return input;
    }

    void install() {
        decoder = artemis.getDecoder();
        ArtemisFields.STOMP_FRAME_HANDLER.set(connection, this);
    }

    @Override
    public @Nullable StompFrame decode(ActiveMQBuffer input) throws ActiveMQStompException {
        // Artemis would open a new session for a frame that follows the end of the connection, and never close it.
        if (isClosing || (client != null && !connection.isValid())) {
            input.skipBytes(input.readableBytes());
            var due = dueDisconnect;
            dueDisconnect = null;
            return due;
        }
        var frame = read(input);
        if (frame == null) {
            return null;
        }
        if (!isNegotiated && isConnect(frame)) {
            negotiate(frame);
        }
        var current = client;
        if (current != null && isDisconnect(frame) && frame.hasHeader(Stomp.Headers.RECEIPT_REQUESTED)) {
            postpone(frame, current);
            return null;
        }
        return frame;
    }

    private @Nullable StompFrame read(ActiveMQBuffer input) throws ActiveMQStompException {
        try {
            return reader.read(decoder, input);
        } catch (StompFrameReader.InvalidFrameException e) {
            reject(e);
            return null;
        } catch (ActiveMQStompException e) {
            if (isNegotiated || e.getCode() != ActiveMQStompException.INVALID_EOL_V10) {
                // Artemis would only log some of these errors, and leave the client waiting.
                reject(new StompFrameReader.InvalidFrameException(String.valueOf(e.getMessage())));
                return null;
            }
            // Only version 1.2 ends lines with CR LF. Artemis would switch to it without this handler.
            artemis = new StompFrameHandlerV12(connection, scheduledExecutorService, executorFactory);
            install();
            input.resetReaderIndex();
            return read(input);
        }
    }

    private void reject(StompFrameReader.InvalidFrameException reason) {
        isClosing = true;
        var current = client;
        if (current != null) {
            current.stopDelivery();
        }
        var error = errorFrame(reason);
        error.setNeedsDisconnect(false);
        connection.sendFrame(error, null);
        BackgroundTasks.after(connection.getTransportConnection().getEventLoop(), CLOSE_DELAY, connection::destroy);
    }

    /**
     * Negotiates the protocol version. Negotiation replaces the connection's handler, so it is done here, where this
     * handler can be reinstalled.
     */
    private void negotiate(StompFrame connect) {
        try {
            connection.negotiateVersion(connect);
        } catch (ActiveMQStompException unsupported) {
            isClosing = true; // Artemis negotiates again and sends the error.
            return;
        }
        isNegotiated = true;
        if (!(connection.getFrameHandler() instanceof StompFrameHandler)) {
            artemis = connection.getFrameHandler();
            install();
        }
    }

    /**
     * Defers a DISCONNECT frame until the earlier frames are durable. Artemis would confirm it before that and drop
     * their receipts.
     */
    private void postpone(StompFrame disconnect, StompClientState current) {
        isClosing = true;
        current.whenDurable(() -> input.execute(() -> {
            if (connection.getTransportConnection().isOpen()) {
                dueDisconnect = disconnect;
                connection.getManager().getServer().getStorageManager().clearContext();
                connection.bufferReceived(connection.getID(), ActiveMQBuffers.fixedBuffer(0));
            }
        }));
    }

    @Override
    public StompFrame createStompFrame(String command, Map<String, String> headers, byte[] content) {
        return artemis.createStompFrame(command, headers, content);
    }

    @Override
    public boolean hasBytes() {
        return !isClosing && decoder.hasBytes();
    }

    @Override
    public @Nullable StompFrame handleFrame(StompFrame request) {
        var current = client;
        var response = current == null || isConnect(request) || isDisconnect(request)
                ? super.handleFrame(request)
                : current.perform(request, () -> super.handleFrame(request));
        if (response != null && response.getCommand().equals(Stomp.Responses.ERROR)) {
            var receipt = request.getHeader(Stomp.Headers.RECEIPT_REQUESTED);
            if (receipt != null && !response.hasHeader(Stomp.Headers.Response.RECEIPT_ID)) {
                response.addHeader(Stomp.Headers.Response.RECEIPT_ID, receipt);
            }
            if (client == null) {
                response.setNeedsDisconnect(true);
            }
            // The error is sent only when earlier frames are durable; later ones must not take effect meanwhile.
            isClosing |= response.needsDisconnect();
        }
        return response;
    }

    @Override
    public @Nullable StompFrame onConnect(StompFrame request) {
        return connected(artemis.onConnect(request));
    }

    @Override
    public @Nullable StompFrame onStomp(StompFrame request) {
        return connected(artemis.onStomp(request));
    }

    private @Nullable StompFrame connected(@Nullable StompFrame response) {
        if (client == null && response != null && response.getCommand().equals(Stomp.Responses.CONNECTED)) {
            try {
                client = new StompClientState(connection, artemis, limits, options);
            } catch (ActiveMQStompException | ActiveMQException e) {
                return errorFrame(e);
            }
        }
        return response;
    }

    @Override
    public @Nullable StompFrame onSend(StompFrame request) {
        return respond(current -> current.send(request));
    }

    @Override
    public byte @Nullable [] detachedBody() {
        var current = client;
        return current == null ? null : current.detachedBody();
    }

    @Override
    public StompPostReceiptFunction onSubscribe(StompFrame request) throws Exception {
        return client().subscriptions().subscribe(request);
    }

    @Override
    public @Nullable StompFrame onUnsubscribe(StompFrame request) {
        return respond(current -> current.subscriptions().unsubscribe(request));
    }

    @Override
    public @Nullable StompFrame onAck(StompFrame request) {
        return respond(current -> current.settle(request));
    }

    @Override
    public @Nullable StompFrame onNack(StompFrame request) {
        return respond(current -> current.settle(request));
    }

    @Override
    public @Nullable StompFrame onBegin(StompFrame request) {
        return respond(current -> current.transactions().begin(request));
    }

    @Override
    public @Nullable StompFrame onCommit(StompFrame request) {
        return respond(current -> current.transactions().end(request));
    }

    @Override
    public @Nullable StompFrame onAbort(StompFrame request) {
        return respond(current -> current.transactions().end(request));
    }

    @Override
    public @Nullable StompFrame onDisconnect(StompFrame request) {
        return artemis.onDisconnect(request);
    }

    /**
     * Stops the heartbeats. Artemis' method of this name is not accessible, but its DISCONNECT handling does the same
     * and nothing else.
     */
    @Override
    protected void disconnect() {
        artemis.onDisconnect(createStompFrame(Stomp.Commands.DISCONNECT));
    }

    @Override
    public StompFrame createStompFrame(String command) {
        return artemis.createStompFrame(command);
    }

    /** Creates a MESSAGE frame. Called on the delivery thread. */
    @Override
    public StompFrame createMessageFrame(
            ICoreMessage message, StompSubscription subscription, ServerConsumer consumer, int deliveryCount) {
        var frames = Objects.requireNonNull(client).frames();
        try {
            return frames.create(message, subscription, consumer, deliveryCount);
        } catch (RuntimeException e) {
            EncodingFailures.report(e);
            throw e;
        }
    }

    private @Nullable StompFrame respond(Command command) {
        try {
            return command.perform(client());
        } catch (Exception e) {
            return errorFrame(e);
        }
    }

    private StompClientState client() throws ActiveMQStompException {
        var current = client;
        if (current == null) {
            throw new ActiveMQStompException(connection, "The client has not logged in");
        }
        return current;
    }

    private StompFrame errorFrame(Exception reason) {
        return reason instanceof ActiveMQStompException stomp
                ? stomp.setHandler(this).getFrame()
                : new ActiveMQStompException(String.valueOf(reason.getMessage()), reason)
                        .setHandler(this)
                        .getFrame();
    }

    private static boolean isConnect(StompFrame frame) {
        return frame.getCommand().equals(Stomp.Commands.CONNECT)
                || frame.getCommand().equals(Stomp.Commands.STOMP);
    }

    private static boolean isDisconnect(StompFrame frame) {
        return frame.getCommand().equals(Stomp.Commands.DISCONNECT);
    }

    /** An operation on a logged-in client that returns an ERROR frame, or null on success. */
    private interface Command {
        @Nullable
        StompFrame perform(StompClientState client) throws Exception;
    }
}
