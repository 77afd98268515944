/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.bench;

import io.quorummq.cmqclient.CmqClient;
import io.quorummq.cmqclient.DeleteFailure;
import io.quorummq.cmqclient.ReceivedMessage;
import io.quorummq.core.thread.BackgroundTasks;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * An asynchronous CMQ consumer of the benchmark that receives and deletes messages, one request at a time. It has no
 * thread of its own: each response triggers the next request.
 */
final class CmqConsumer implements BenchWorker {
    private final CmqClient client;
    private final RoundContext load;
    private final String queue;
    private volatile boolean ended;

    CmqConsumer(CmqClient client, RoundContext load, int index) {
        this.client = client;
        this.load = load;
        this.queue = load.settings().queueOf(index);
    }

    @Override
    public void start() {
        receiveNext();
    }

    private void receiveNext() {
        if (!load.receiving()) {
            ended = true;
            return;
        }
        BackgroundTasks.whenDone(receive().thenCompose(this::delete), (done, failure) -> {
            if (failure == null) {
                receiveNext();
            } else {
                load.meter().failed("consumer: " + FailureFormatter.text(failure));
                ended = true;
            }
        });
    }

    private CompletableFuture<List<ReceivedMessage>> receive() {
        var settings = load.settings();
        return settings.batch() == 1
                ? client.receiveMessage(queue, settings.pollWait())
                        .thenApply(message -> message.map(List::of).orElse(List.of()))
                : client.batchReceiveMessage(queue, settings.batch(), settings.pollWait());
    }

    private CompletionStage<?> delete(List<ReceivedMessage> messages) {
        messages.forEach(message -> load.received(BenchMessageStamp.of(message.body())));
        if (messages.isEmpty()) {
            return CompletableFuture.completedStage(messages);
        }
        if (load.settings().batch() == 1) {
            return client.deleteMessage(queue, messages.get(0).receiptHandle())
                    .thenAccept(reply -> load.meter().deleted(1));
        }
        var handles = messages.stream().map(ReceivedMessage::receiptHandle).toList();
        return client.batchDeleteMessage(queue, handles).thenAccept(failures -> deleted(handles.size(), failures));
    }

    private void deleted(int handles, List<DeleteFailure> failures) {
        load.meter().deleted(handles - failures.size());
        for (var failure : failures) {
            load.meter()
                    .failed("consumer: BatchDeleteMessage failed to delete a message: code " + failure.code() + ", "
                            + failure.message());
        }
    }

    @Override
    public boolean ended() {
        return ended;
    }

    @Override
    public void close() {
        // There is nothing to close, because all workers share the client.
    }
}
