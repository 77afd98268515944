/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.load;

import io.quorummq.core.thread.Threads;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/**
 * Sends each request of the fault-injection test through one of several clients and waits
 * only briefly for the response. After a timeout the caller retries, and the retry uses the next client while the first
 * request is still pending.
 */
final class HedgedCaller<C> implements AutoCloseable {
    private static final Duration ANSWER_MAX = Duration.ofMillis(500);
    /** The first response may require a new connection and a search for the leader. */
    private static final Duration FIRST_ANSWER_MAX = Duration.ofSeconds(15);

    private final LinkedBlockingQueue<C> idle;
    private final Set<C> connected = ConcurrentHashMap.newKeySet();
    private final List<C> clients;
    private final Consumer<C> recovery;
    private final Consumer<C> end;
    private final ExecutorService waiting = Threads.cached("torture-impatience");

    /**
     * Creates a hedged caller.
     *
     * @param recovery makes a client usable again after an exception
     * @param end closes a client
     */
    HedgedCaller(List<C> clients, Consumer<C> recovery, Consumer<C> end) {
        this.clients = List.copyOf(clients);
        this.idle = new LinkedBlockingQueue<>(clients);
        this.recovery = recovery;
        this.end = end;
    }

    /**
     * Returns whether every client has received a response since its last failure, so that the short timeout applies to
     * all of them.
     */
    boolean areConnected() {
        return connected.size() == clients.size();
    }

    /**
     * Sends a request and returns its response. Throws {@link TimeoutException}, or the exception with which the
     * request failed.
     */
    <T> T call(HedgedRequest<C, T> question) throws Exception {
        var client = idle.poll(FIRST_ANSWER_MAX.toNanos(), TimeUnit.NANOSECONDS);
        if (client == null) {
            throw new TimeoutException("all " + clients.size()
                    + " connections are waiting for responses, so the load client has no free connection for "
                    + "this request");
        }
        var max = connected.contains(client) ? ANSWER_MAX : FIRST_ANSWER_MAX;
        var answer = CompletableFuture.supplyAsync(() -> execute(client, question), waiting);
        try {
            return answer.get(max.toNanos(), TimeUnit.NANOSECONDS);
        } catch (ExecutionException e) {
            throw e.getCause() instanceof Exception cause ? cause : e;
        }
    }

    private <T> T execute(C client, HedgedRequest<C, T> question) {
        try {
            var answer = question.ask(client);
            connected.add(client);
            return answer;
        } catch (Exception e) {
            connected.remove(client);
            recovery.accept(client);
            throw new CompletionException(e);
        } finally {
            idle.add(client);
        }
    }

    @Override
    public void close() {
        waiting.shutdownNow();
        clients.forEach(end);
    }

    /** A request that is made through a client. */
    interface HedgedRequest<C, T> {
        T ask(C client) throws Exception;
    }
}
