/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cmqclient;

import io.quorummq.core.ErrorTexts;
import io.quorummq.core.credential.Credential;
import io.quorummq.core.tenant.TenantName;
import io.quorummq.rest.action.SelectionActions;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * An asynchronous client for one endpoint of the CMQ HTTP API. It sends signed form POST requests over a bounded pool
 * of keep-alive connections, and no call holds a thread, not even a long poll.
 *
 * <p>Every method returns immediately. Its future completes on one of the client's few threads, so dependent stages
 * must not block. The future fails with {@link CmqErrorResponseException} if the server rejected the request, and with
 * {@link CmqTransportException} if no CMQ response was received. Calls are never retried, because a send whose response
 * was lost may have succeeded.
 */
public final class CmqClient implements AutoCloseable {
    /** The maximum waiting time of a receive that uses the queue's default polling time. */
    static final Duration QUEUE_WAIT_MAX = Duration.ofSeconds(30);

    /**
     * The actions that a node completes or rejects promptly. Other actions may wait for messages or process an entire
     * queue.
     */
    private static final Set<String> QUICK =
            Set.of("SendMessage", "BatchSendMessage", "DeleteMessage", "PublishMessage", "BatchPublishMessage");

    private static final int NO_MESSAGE = 7000;
    private static final int PARTIAL_DELETE = 6010;
    private static final int DELETE_FAILED = 6020;
    private static final Set<Integer> REPORTS_EACH_HANDLE = Set.of(0, PARTIAL_DELETE, DELETE_FAILED);
    private final CmqClientEndpoint endpoint;
    private final Duration timeout;
    private final SignedFormBuilder form;
    private volatile CmqClientTransport transport;

    /** The password to send if the node cannot verify signatures with this user's key. */
    private volatile @Nullable ClientLogin fallback;

    /** Chooses the name under which an action is sent. Tests with the JUnit extension lack the broker's classes for that. */
    private volatile BiFunction<String, Map<String, String>, String> actionName = (action, parameters) -> action;

    /**
     * Creates and starts a client, which must be stopped with {@link #close}. No connection is opened before the first
     * call.
     *
     * @param random supplies the first nonce; later nonces count up from it
     */
    public CmqClient(
            URI endpoint,
            Credential credential,
            CmqClientSettings settings,
            InstantSource clock,
            RandomGenerator random) {
        this.endpoint = CmqClientEndpoint.of(endpoint);
        this.timeout = settings.timeout();
        this.form = new SignedFormBuilder(this.endpoint, credential, false, clock, random.nextInt(1 << 30));
        this.transport = new PooledTransport(this.endpoint, settings);
    }

    private CmqClient(CmqClientEndpoint endpoint, SignedFormBuilder form, ClientLogin login, boolean signs) {
        this.endpoint = endpoint;
        this.timeout = CmqClientSettings.DEFAULT.timeout();
        this.form = form;
        this.transport = new BlockingTransport(endpoint, login, signs, timeout);
    }

    /** Returns a client whose methods block until the response has arrived. It starts faster than a connection pool. */
    public static CmqClient blocking(URI endpoint, Credential credential, InstantSource clock, RandomGenerator random) {
        var to = CmqClientEndpoint.of(endpoint);
        var form = new SignedFormBuilder(to, credential, false, clock, random.nextInt(1 << 30));
        return new CmqClient(to, form, ClientLogin.of(credential), true);
    }

    /** Returns the blocking client of the commands, to which CMQ's rules for names, ranges and defaults do not apply. */
    public static CmqClient forCommands(URI endpoint, ClientLogin login, InstantSource clock, RandomGenerator random) {
        var to = CmqClientEndpoint.of(endpoint);
        var signer = login.canSign() ? new Credential(login.user(), login.password()) : null;
        var form = new SignedFormBuilder(to, signer, true, clock, random.nextInt(1 << 30));
        var client = new CmqClient(to, form, login, signer != null);
        // Without TLS, anyone on the network could forge the response that asks for the key.
        client.fallback = signer == null || ClientLogin.isExposedAt(endpoint) ? null : login;
        client.actionName = SelectionActions::nameOf;
        return client;
    }

    /** Creates a queue with the given attributes, keyed by their CMQ names, and returns its ID. */
    public CompletableFuture<String> createQueue(String queue, Map<String, String> attributes) {
        return call("CreateQueue", queueParameters(queue, attributes)).thenApply(reply -> reply.text("queueId"));
    }

    /** Lists the queues whose names contain the search word, or all queues if the word is empty. */
    public CompletableFuture<QueueListing> listQueue(String searchWord, int offset, int limit) {
        var parameters = new HashMap<String, String>();
        parameters.put("offset", Integer.toString(offset));
        parameters.put("limit", Integer.toString(limit));
        if (!searchWord.isEmpty()) {
            parameters.put("searchWord", searchWord);
        }
        return call("ListQueue", parameters).thenApply(CmqClient::listing);
    }

    /** Returns a queue's attributes and message counts. */
    public CompletableFuture<QueueDescription> queueAttributes(String queue) {
        return call("GetQueueAttributes", queueParameters(queue)).thenApply(QueueDescription::of);
    }

    /** Updates the given attributes and returns the server's description of the queue after the change. */
    public CompletableFuture<QueueDescription> setQueueAttributes(String queue, Map<String, String> attributes) {
        return call("SetQueueAttributes", queueParameters(queue, attributes)).thenApply(QueueDescription::of);
    }

    /**
     * Previews an attribute change without applying it. Returns the response that the change would produce and the
     * number of messages that would be lost.
     */
    public CompletableFuture<QueueDescription> previewQueueAttributes(String queue, Map<String, String> attributes) {
        return call("PreviewQueueAttributes", queueParameters(queue, attributes))
                .thenApply(QueueDescription::of);
    }

    /** Deletes a queue and its messages. */
    public CompletableFuture<CmqReply> deleteQueue(String queue) {
        return call("DeleteQueue", queueParameters(queue));
    }

    /** Deletes all messages of a queue. */
    public CompletableFuture<CmqReply> clearQueue(String queue) {
        return call("ClearQueue", queueParameters(queue));
    }

    /**
     * Sends one message that becomes visible after a delay in whole seconds. Returns its ID once the server has stored
     * it durably.
     */
    public CompletableFuture<String> sendMessage(String queue, String body, Duration delay) {
        var parameters = queueParameters(queue);
        parameters.put("msgBody", body);
        delay(parameters, delay);
        return call("SendMessage", parameters).thenApply(reply -> reply.text("msgId"));
    }

    /** Atomically sends up to 16 messages and returns their IDs in the same order. */
    public CompletableFuture<List<String>> batchSendMessage(String queue, List<String> bodies, Duration delay) {
        var parameters = queueParameters(queue);
        putNumbered(parameters, "msgBody", bodies);
        delay(parameters, delay);
        return call("BatchSendMessage", parameters)
                .thenApply(reply -> reply.objects("msgList").stream()
                        .map(message -> CmqReply.text(message, "msgId"))
                        .toList());
    }

    /** Receives one message, waiting up to the given time (0 to 30 s). The result is empty if no message arrived. */
    public CompletableFuture<Optional<ReceivedMessage>> receiveMessage(String queue, Duration wait) {
        var parameters = queueParameters(queue);
        parameters.put("pollingWaitSeconds", Long.toString(wait.toSeconds()));
        return mapOrDefault(
                exchange("ReceiveMessage", parameters, wait),
                "ReceiveMessage",
                reply -> Optional.of(received(reply.members())),
                Optional.empty());
    }

    /**
     * Receives up to {@code max} messages (1 to 16), waiting up to the given time for the first. The result is empty if
     * no message arrived.
     */
    public CompletableFuture<List<ReceivedMessage>> batchReceiveMessage(String queue, int max, Duration wait) {
        var parameters = queueParameters(queue);
        parameters.put("numOfMsg", Integer.toString(max));
        parameters.put("pollingWaitSeconds", Long.toString(wait.toSeconds()));
        return mapOrDefault(
                exchange("BatchReceiveMessage", parameters, wait),
                "BatchReceiveMessage",
                reply -> reply.objects("msgInfoList").stream()
                        .map(CmqClient::received)
                        .toList(),
                List.of());
    }

    /** Deletes the message that was received with the given receipt handle. */
    public CompletableFuture<CmqReply> deleteMessage(String queue, String receiptHandle) {
        var parameters = queueParameters(queue);
        parameters.put("receiptHandle", receiptHandle);
        return call("DeleteMessage", parameters);
    }

    /**
     * Deletes up to 16 messages by their receipt handles. Returns the handles that failed, or an empty list if all
     * succeeded.
     */
    public CompletableFuture<List<DeleteFailure>> batchDeleteMessage(String queue, List<String> receiptHandles) {
        var parameters = queueParameters(queue);
        putNumbered(parameters, "receiptHandle", receiptHandles);
        return exchange("BatchDeleteMessage", parameters, Duration.ZERO).thenApply(reply -> {
            if (!REPORTS_EACH_HANDLE.contains(reply.code())
                    || (reply.code() == DELETE_FAILED
                            && reply.objects("errorList").isEmpty())) {
                throw new CmqRefusal("BatchDeleteMessage", reply);
            }
            return reply.objects("errorList").stream()
                    .map(failure -> new DeleteFailure(
                            (int) CmqReply.number(failure, "code"),
                            CmqReply.text(failure, "message"),
                            CmqReply.text(failure, "receiptHandle")))
                    .toList();
        });
    }

    /**
     * Calls any action with the given unencoded parameters, adding the common parameters and the signature. Except for
     * actions that send or delete messages, the timeout is extended by the maximum polling time of a queue.
     */
    public CompletableFuture<CmqReply> call(String action, Map<String, String> parameters) {
        return exchange(
                        actionName.apply(action, parameters),
                        parameters,
                        QUICK.contains(action) ? Duration.ZERO : QUEUE_WAIT_MAX)
                .thenApply(reply -> {
                    if (reply.code() != 0) {
                        throw new CmqRefusal(action, reply);
                    }
                    return reply;
                });
    }

    /**
     * Runs {@link #call} and waits for the response. A failure is thrown as the cause of a
     * {@link java.util.concurrent.CompletionException}.
     */
    public ResponseRow callAndWait(String action, Map<String, String> parameters) {
        return new ResponseRow(call(action, parameters).join().members());
    }

    /** Runs {@link #callAndWait}. This name was released with the JUnit extensions. */
    public Row answer(String action, Map<String, String> parameters) {
        return new Row(callAndWait(action, parameters).members());
    }

    /** Stops the client. In-flight calls fail and connections are closed. */
    @Override
    public void close() {
        transport.close();
    }

    private CompletableFuture<CmqReply> exchange(String action, Map<String, String> parameters, Duration wait) {
        var call = new CmqClientCall(action, endpoint.uri(), form.of(action, parameters), timeout.plus(wait));
        transport.post(call);
        var password = fallback;
        if (password == null) {
            return call.reply();
        }
        return call.reply().thenCompose(reply -> {
            if (!ErrorTexts.isKeyHashed(reply.message())) {
                return call.reply();
            }
            fallback = null;
            form.stopSigning();
            transport = new BlockingTransport(endpoint, password, false, timeout);
            return exchange(action, parameters, wait);
        });
    }

    private static <T> CompletableFuture<T> mapOrDefault(
            CompletableFuture<CmqReply> answer, String action, Function<CmqReply, T> something, T nothing) {
        return answer.thenApply(reply -> {
            if (reply.code() == NO_MESSAGE) {
                return nothing;
            }
            if (reply.code() != 0) {
                throw new CmqRefusal(action, reply);
            }
            return something.apply(reply);
        });
    }

    private static Map<String, String> queueParameters(String queue) {
        var parameters = new HashMap<String, String>();
        parameters.put("queueName", queue);
        return parameters;
    }

    private static Map<String, String> queueParameters(String queue, Map<String, String> attributes) {
        var parameters = new HashMap<>(attributes);
        parameters.put("queueName", queue);
        return parameters;
    }

    private static void putNumbered(Map<String, String> parameters, String name, List<String> values) {
        int n = 0;
        for (var value : values) {
            parameters.put(name + "." + ++n, value);
        }
    }

    private static void delay(Map<String, String> parameters, Duration delay) {
        if (!delay.isZero()) {
            parameters.put("delaySeconds", Long.toString(delay.toSeconds()));
        }
    }

    private static QueueListing listing(CmqReply reply) {
        var queues = new ArrayList<QueueEntry>();
        for (var queue : reply.objects("queueList")) {
            queues.add(new QueueEntry(CmqReply.text(queue, "queueId"), CmqReply.text(queue, "queueName")));
        }
        return new QueueListing(reply.number("totalCount"), queues);
    }

    private static ReceivedMessage received(Map<String, Object> message) {
        return new ReceivedMessage(
                CmqReply.text(message, "msgId"),
                CmqReply.text(message, "receiptHandle"),
                CmqReply.text(message, "msgBody"),
                Instant.ofEpochSecond(CmqReply.number(message, "enqueueTime")),
                Instant.ofEpochSecond(CmqReply.number(message, "firstDequeueTime")),
                Instant.ofEpochSecond(CmqReply.number(message, "nextVisibleTime")),
                (int) CmqReply.number(message, "dequeueCount"),
                CmqReply.text(message, "deadLetterSourceQueue"),
                CmqReply.text(message, "deadLetterReason"));
    }

    /** Makes an operator's subsequent calls act on the given tenant. Null selects the credential's own tenant. */
    public CmqClient actingFor(@Nullable String tenant) {
        if (tenant != null && !TenantName.isValid(tenant)) {
            throw new IllegalArgumentException("invalid tenant name '" + tenant + "'");
        }
        form.actFor(tenant);
        return this;
    }
}
