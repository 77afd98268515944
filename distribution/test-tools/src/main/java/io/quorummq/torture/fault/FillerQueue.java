/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.fault;

import io.quorummq.cmqclient.CmqClient;
import io.quorummq.core.credential.Credential;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;

/**
 * Fills a dedicated queue during the fault-injection test with messages that are never
 * consumed, so that the Raft log and the checkpoints grow. Closing it deletes the queue.
 */
final class FillerQueue implements AutoCloseable {
    private static final String QUEUE = "ballast";
    private static final int BODY_BYTES = 60_000;
    private static final int BATCH = 16;
    private static final int ANSWER_SECONDS_MAX = 60;

    private final CmqClient cmq;
    private final String body;
    private long messages;

    private FillerQueue(CmqClient cmq, String body) {
        this.cmq = cmq;
        this.body = body;
    }

    /** Creates the queue on the targeted shard. */
    static FillerQueue create(FaultContext context) throws Exception {
        return create(context, context.loginOn(context.shard()));
    }

    static FillerQueue create(FaultContext context, Credential login) throws Exception {
        var leader = context.awaitLeader(FaultWaits.RECOVERY_MAX);
        var ballast = new FillerQueue(context.cluster().cmq(leader, login), "b".repeat(BODY_BYTES));
        await(ballast.cmq.createQueue(QUEUE, Map.of()));
        return ballast;
    }

    /** Adds approximately the given number of megabytes. */
    void add(int megabytes) throws Exception {
        var bodies = Collections.nCopies(BATCH, body);
        for (long sent = 0; sent < (long) megabytes << 20; sent += (long) BATCH * BODY_BYTES) {
            await(cmq.batchSendMessage(QUEUE, new ArrayList<>(bodies), Duration.ZERO));
            messages += BATCH;
        }
    }

    /** Fails unless the queue holds as many messages as were added. */
    void requireAllStored() throws Exception {
        var stored = await(cmq.queueAttributes(QUEUE)).activeMessages();
        if (stored != messages) {
            throw new FaultFailure("queue %s holds %d messages, but %d were sent".formatted(QUEUE, stored, messages));
        }
    }

    private static <T> T await(CompletableFuture<T> asked) throws Exception {
        return asked.get(ANSWER_SECONDS_MAX, TimeUnit.SECONDS);
    }

    @Override
    public void close() {
        try (cmq) {
            cmq.deleteQueue(QUEUE)
                    .orTimeout(ANSWER_SECONDS_MAX, TimeUnit.SECONDS)
                    .join();
        } catch (CompletionException e) {
            throw new FaultFailure("failed to delete queue " + QUEUE + ": " + e.getCause());
        }
    }
}
