/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.artemis;

import java.util.ArrayDeque;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.activemq.artemis.core.persistence.OperationContext;

/**
 * Reports completed page writes to each sender's operation context in the order in which they were sent. An operation
 * context only counts completions and does not know which write completed. If a write to one address were counted
 * before an earlier write to another address, the earlier message would be acknowledged too soon. Page writes use a
 * separate counter in the context, so that journal records cannot be mistaken for them either.
 */
final class PageWriteCompletions {
    private final ConcurrentHashMap<OperationContext, ArrayDeque<ExpectedPageWrite>> expected =
            new ConcurrentHashMap<>();

    /** A page write that an operation context is waiting for. */
    static final class ExpectedPageWrite {
        private final OperationContext context;
        private boolean done;

        private ExpectedPageWrite(OperationContext context) {
            this.context = context;
        }
    }

    /** Registers another write for the context to wait for. Must be called in the order of the sender's messages. */
    ExpectedPageWrite expect(OperationContext context) {
        var answer = new ExpectedPageWrite(context);
        expected.compute(context, (sender, known) -> {
            var answers = known == null ? new ArrayDeque<ExpectedPageWrite>(4) : known;
            answers.addLast(answer);
            sender.pageSyncLineUp();
            return answers;
        });
        return answer;
    }

    /**
     * Marks the write as committed. It is reported to the context once all earlier writes of the same sender are
     * committed.
     */
    void committed(ExpectedPageWrite answer) {
        var count = new int[1];
        expected.computeIfPresent(answer.context, (sender, answers) -> {
            answer.done = true;
            while (!answers.isEmpty() && answers.getFirst().done) {
                answers.removeFirst();
                count[0]++;
            }
            return answers.isEmpty() ? null : answers;
        });
        for (var i = 0; i < count[0]; i++) {
            answer.context.pageSyncDone();
        }
    }

    /** Fails the write. Neither this write nor any later one is ever acknowledged to the sender. */
    void failed(ExpectedPageWrite answer, int code, String reason) {
        expected.remove(answer.context);
        answer.context.onError(code, reason);
    }
}
