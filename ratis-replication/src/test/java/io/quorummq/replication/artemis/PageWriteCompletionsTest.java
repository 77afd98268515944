/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.artemis;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import org.apache.activemq.artemis.core.io.IOCallback;
import org.apache.activemq.artemis.core.persistence.impl.journal.OperationContextImpl;
import org.junit.jupiter.api.Test;

final class PageWriteCompletionsTest {
    private final PageWriteCompletions answers = new PageWriteCompletions();
    private final OperationContextImpl sender = new OperationContextImpl(Runnable::run);
    private final ArrayList<String> heard = new ArrayList<>();

    @Test
    void laterWriteDoesNotCompleteEarlierOne() {
        var first = answers.expect(sender);
        recordWhenStored("first");
        var second = answers.expect(sender);
        recordWhenStored("second");

        answers.committed(second);
        assertThat(heard).isEmpty();

        answers.committed(first);
        assertThat(heard).containsExactly("first", "second");
    }

    @Test
    void journalWriteDoesNotCompletePageWrite() {
        var page = answers.expect(sender);
        recordWhenStored("page");
        sender.storeLineUp();
        sender.done();
        assertThat(heard).isEmpty();

        answers.committed(page);
        assertThat(heard).containsExactly("page");
    }

    @Test
    void writesAfterFailedWriteAreNotAcknowledged() {
        var first = answers.expect(sender);
        recordWhenStored("first");
        var second = answers.expect(sender);
        recordWhenStored("second");

        answers.failed(first, 6, "fenced");
        answers.committed(second);

        assertThat(heard).containsExactly("first: fenced", "second: fenced");
    }

    private void recordWhenStored(String name) {
        sender.executeOnCompletion(new IOCallback() {
            @Override
            public void done() {
                heard.add(name);
            }

            @Override
            public void onError(int code, String message) {
                heard.add(name + ": " + message);
            }
        });
    }
}
