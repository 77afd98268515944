/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.tcp;

import io.quorummq.core.CmqError;
import io.quorummq.core.CmqException;
import io.quorummq.core.credential.Credential;
import io.quorummq.core.message.NameRules;
import io.quorummq.core.thread.BackgroundTasks;
import io.quorummq.rest.action.Reply;
import io.quorummq.rest.json.JsonValues;
import io.quorummq.rest.request.AuthenticatedRequest;
import io.quorummq.rest.request.ClientConnection;
import io.quorummq.rest.request.RequestRouter;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Handles the requests and responses of one client of the TCP protocol, independently of the transport that carries the
 * frames. Responses may be sent in any order.
 */
public final class TcpSession implements ClientConnection {
    private static final int AUTH = 1020;
    private static final int HEARTBEAT = 1040;
    private static final int TRANSACTION_CONFIRM = 1041;
    private static final int TRANSACTION_QUERY = 1042;
    private static final int NOT_AUTHENTICATED = 306;
    private static final int ALREADY_AUTHENTICATED = 307;
    private static final Duration QUERY_PAUSE = Duration.ofSeconds(1);

    private final RequestRouter requests;
    private final TcpAuthenticator logins;
    private final String from;
    private final Consumer<byte[]> unasked;
    private final Set<Runnable> watches = ConcurrentHashMap.newKeySet();

    /** The {@linkplain #keyOf keys} of the queues on which this client has sent or confirmed half messages. */
    private final Set<String> transactional = ConcurrentHashMap.newKeySet();

    private volatile @Nullable Credential login;
    private volatile boolean isClosed;

    /**
     * Creates a session.
     *
     * @param unasked sends a server-initiated frame, which is not a response to any request
     */
    public TcpSession(RequestRouter requests, TcpAuthenticator logins, String from, Consumer<byte[]> unasked) {
        this.requests = requests;
        this.logins = logins;
        this.from = from;
        this.unasked = unasked;
    }

    /**
     * Returns whether the client is authenticated. If it is not after a frame has been handled, the connection is
     * closed after the response.
     */
    public boolean isLoggedIn() {
        return login != null;
    }

    /**
     * Handles a frame. The future completes with the response, which may be an error response. Throws
     * {@link CmqException} if the frame is malformed.
     */
    public CompletableFuture<byte[]> handleFrame(ByteBuffer bytes) {
        var frame = new ProtoReader(bytes);
        var id = requests.nextId();
        var response = new ProtoWriter()
                .number(1, frame.number(1))
                .number(2, frame.number(2))
                .number(10, id);
        try {
            return perform(frame, id, response).thenApply(ProtoWriter::toBytes);
        } catch (CmqException refusal) {
            return requests.delayIfLoginFailed(
                    withOutcome(response, Reply.error(refusal)).toBytes(), refusal, from);
        }
    }

    private CompletableFuture<ProtoWriter> perform(ProtoReader frame, long id, ProtoWriter response) {
        var number = frame.number(2);
        var caller = login;
        if (caller == null && number == AUTH) {
            login = logins.authenticate(frame.message(199), from);
            return CompletableFuture.completedFuture(response.number(3, 0));
        }
        if (caller == null || !logins.isStillValid(caller)) {
            login = null;
            return CompletableFuture.completedFuture(
                    response.number(3, NOT_AUTHENTICATED).text(4, "connection is not authenticated"));
        }
        if (number == AUTH || number == HEARTBEAT) {
            return CompletableFuture.completedFuture(response.number(3, number == AUTH ? ALREADY_AUTHENTICATED : 0));
        }
        if (number == TRANSACTION_CONFIRM) {
            var request = frame.message(221);
            var queue = request.text(1);
            return confirm(caller, request).thenApply(reply -> {
                // After a node failure, a confirmation may be the only request that a producer sends on its new
                // connection.
                startRelayingQueries(caller, queue);
                return withOutcome(response, reply);
            });
        }
        var command = TcpCommand.of(number);
        var parameters = command.parameters(frame);
        return call(caller, id, command.action(), parameters).thenApply(reply -> {
            if (parameters.containsKey("transaction")) {
                startRelayingQueries(caller, parameters.getOrDefault("queueName", ""));
            }
            command.write(reply.members(), response);
            return withOutcome(response, reply);
        });
    }

    /**
     * Commits or rolls back half messages. The future completes with the first error, if there is one. A state other
     * than commit or rollback leaves the message undecided.
     */
    private CompletableFuture<Reply> confirm(Credential caller, ProtoReader request) {
        var all = CompletableFuture.completedFuture(Reply.done());
        for (var item : request.messages(2)) {
            var state = Map.of(1L, "commit", 2L, "rollback").get(item.number(2));
            if (state != null) {
                var one = call(
                        caller,
                        requests.nextId(),
                        "ConfirmTransaction",
                        Map.of("queueName", request.text(1), "msgId", Long.toString(item.number(1)), "state", state));
                all = all.thenCombine(one, (before, reply) -> before.outcome() == CmqError.SUCCESS ? reply : before);
            }
        }
        return all;
    }

    private void startRelayingQueries(Credential caller, String queue) {
        if (transactional.add(keyOf(queue))) {
            relayQueries(caller, queue);
        }
    }

    /** Returns the same key for all spellings of one queue's name. */
    private static String keyOf(String queue) {
        return NameRules.isCmqName(queue) ? queue.toLowerCase(Locale.ROOT) : queue;
    }

    /** Polls the leader for transaction status queries and relays them to the client for as long as it is connected. */
    private void relayQueries(Credential caller, String queue) {
        if (isClosed || !logins.isStillValid(caller) || requests.inFlight().isDraining()) {
            return;
        }
        BackgroundTasks.whenDone(
                call(
                        caller,
                        requests.nextId(),
                        "ReceiveTransactionQuery",
                        Map.of("queueName", queue, "pollingWaitSeconds", "30")),
                (reply, bug) -> {
                    if (bug != null || !shouldPollAgain(reply.outcome().code())) {
                        transactional.remove(keyOf(queue));
                        return;
                    }
                    for (var query : JsonValues.objects(reply.members(), "queryList")) {
                        unasked.accept(new ProtoWriter()
                                .number(1, 0)
                                .number(2, TRANSACTION_QUERY)
                                .message(223, new ProtoWriter().text(1, queue).number(2, query, "msgId"))
                                .toBytes());
                    }
                    requests.schedule(
                            reply.outcome() == CmqError.SUCCESS ? Duration.ZERO : QUERY_PAUSE,
                            () -> relayQueries(caller, queue));
                });
    }

    private static boolean shouldPollAgain(int code) {
        return code == CmqError.SUCCESS.code()
                || code == CmqError.NO_MESSAGE.code()
                || code == CmqError.INTERNAL_ERROR.code()
                || CmqError.isThrottling(code);
    }

    private CompletableFuture<Reply> call(Credential caller, long id, String action, Map<String, String> parameters) {
        var all = new HashMap<>(parameters);
        all.put("SecretId", caller.secretId());
        return requests.handleDecoded(id, this, () -> new AuthenticatedRequest(id, 0, action, all, ""));
    }

    private static ProtoWriter withOutcome(ProtoWriter response, Reply reply) {
        return response.number(3, reply.outcome().moduleCode()).text(4, reply.message());
    }

    /** Registers a callback for when the connection closes. A TCP session can have many such callbacks at a time. */
    @Override
    public void watch(Runnable whenClosed) {
        watches.add(whenClosed);
        if (isClosed) {
            closed();
        }
    }

    @Override
    public void stopWatching(Runnable whenClosed) {
        watches.remove(whenClosed);
    }

    /** Cancels the client's waiting receives after it has disconnected. */
    public void closed() {
        isClosed = true;
        for (var watch : List.copyOf(watches)) {
            if (watches.remove(watch)) {
                watch.run();
            }
        }
    }
}
