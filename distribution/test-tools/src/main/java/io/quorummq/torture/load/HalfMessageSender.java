/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.load;

import io.quorummq.cmqclient.CmqErrorResponseException;
import io.quorummq.cmqclient.CmqReply;
import io.quorummq.cmqclient.ResponseRow;
import io.quorummq.core.CmqError;
import io.quorummq.torture.history.ChecksummedBody;
import io.quorummq.torture.history.SendDescriptor;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/**
 * A worker of the fault-injection test that sends half messages (transactional messages that
 * are delivered only after a commit) and commits most of them, either immediately or in response to a status query.
 * Messages whose ID it never received are rolled back.
 */
final class HalfMessageSender implements LoadWorkerGroup.WorkerTask {
    private static final int ROLLED_BACK_PERCENT = 25;
    private static final int LEFT_PERCENT = 30;
    private static final long PAUSE_AFTER_FAILURE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    private final String producer;
    private final CmqCaller caller;
    private final int bodyLength;
    private final SendPacer pace;
    private final LoadWorkerGroup workers;
    private final LoadRecorders witness;
    private final RandomGenerator random;

    /** The names of the messages to commit, keyed by message ID. */
    private final Map<String, String> toCommit = new HashMap<>();

    private final HalfMessageCounts counts;

    private int sequence;

    HalfMessageSender(
            String producer,
            CmqCaller caller,
            int bodyLength,
            SendPacer pace,
            LoadWorkerGroup workers,
            LoadRecorders witness,
            RandomGenerator random,
            HalfMessageCounts counts) {
        this.counts = counts;
        this.producer = producer;
        this.caller = caller;
        this.bodyLength = bodyLength;
        this.pace = pace;
        this.workers = workers;
        this.witness = witness;
        this.random = random;
    }

    @Override
    public void run() throws InterruptedException {
        while (workers.pause(pace.reserve(1))) {
            try {
                send();
                answerQueries();
            } catch (InterruptedException e) {
                throw e;
            } catch (Exception e) {
                witness.failed(producer + " half message", e);
                workers.pause(PAUSE_AFTER_FAILURE_NANOS);
            }
        }
        // Also commit the messages that were never queried, which reveals whether they were lost.
        for (var left : Map.copyOf(toCommit).entrySet()) {
            try {
                confirm(left.getKey());
            } catch (InterruptedException e) {
                throw e;
            } catch (Exception e) {
                witness.history().failed(left.getValue());
            }
        }
    }

    private void send() throws Exception {
        var plain = SendDescriptor.plain(producer, sequence++);
        var sent = plain.inTransaction(plain.name()).withoutAutomaticResend();
        witness.history().sending(sent);
        counts.attempts.incrementAndGet();
        var commits = false;
        String id;
        try {
            id = call("SendMessage", Map.of("msgBody", ChecksummedBody.of(sent.name(), bodyLength), "transaction", "1"))
                    .text("msgId");
            commits = random.nextInt(100) >= ROLLED_BACK_PERCENT;
        } finally {
            if (!commits) {
                witness.history().rolledBack(sent.name());
            }
        }
        if (commits) {
            toCommit.put(id, sent.name());
        }
        if (random.nextInt(100) >= LEFT_PERCENT) {
            confirm(id);
        }
    }

    private void answerQueries() throws Exception {
        try {
            for (var query : new ResponseRow(call("ReceiveTransactionQuery", Map.of("pollingWaitSeconds", "0"))
                            .members())
                    .rows("queryList")) {
                counts.questions.incrementAndGet();
                confirm(query.text("msgId"));
            }
        } catch (CmqErrorResponseException rejection) {
            if (rejection.code() != CmqError.NO_MESSAGE.code()) {
                throw rejection;
            }
        }
    }

    /**
     * Commits or rolls back a half message. If the broker no longer knows the ID, an earlier call whose response was
     * lost has already applied the same decision.
     */
    private void confirm(String id) throws Exception {
        var name = toCommit.get(id);
        if (name != null) {
            witness.history().committing(name);
        }
        try {
            call("ConfirmTransaction", Map.of("msgId", id, "state", name == null ? "rollback" : "commit"));
            (name == null ? counts.rolledBack : counts.committed).incrementAndGet();
        } catch (CmqErrorResponseException rejection) {
            if (rejection.code() != CmqError.MESSAGE_ID_INVALID.code()) {
                throw rejection;
            }
        }
        if (name != null) {
            toCommit.remove(id);
            witness.history().acknowledged(name);
        }
    }

    private CmqReply call(String action, Map<String, String> parameters) throws Exception {
        var all = new HashMap<>(parameters);
        all.put("queueName", LoadQueues.SHARED);
        return caller.call(cmq -> cmq.call(action, all));
    }
}
