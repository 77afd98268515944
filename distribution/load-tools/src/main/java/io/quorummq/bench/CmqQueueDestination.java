/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.bench;

import io.quorummq.cmqclient.CmqClient;
import io.quorummq.cmqclient.CmqErrorResponseException;
import io.quorummq.core.CmqError;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/** A CMQ benchmark destination that consists of the run's queues, which are assigned to producers round-robin. */
final class CmqQueueDestination implements CmqBenchDestination {
    private final CmqClient client;
    private final BenchSettings settings;
    private final List<String> created = new ArrayList<>();

    CmqQueueDestination(CmqClient client, BenchSettings settings) {
        this.client = client;
        this.settings = settings;
    }

    @Override
    public void create() {
        for (var queue : settings.queues()) {
            try {
                client.createQueue(queue, Map.of()).join();
                created.add(queue);
            } catch (CompletionException e) {
                if (!(e.getCause() instanceof CmqErrorResponseException rejection)
                        || rejection.moduleCode() != CmqError.QUEUE_EXISTS.moduleCode()) {
                    throw e;
                }
            }
        }
    }

    @Override
    public CompletableFuture<?> send(int producer, List<String> bodies, Duration delay) {
        var queue = settings.queueOf(producer);
        return settings.batch() == 1
                ? client.sendMessage(queue, bodies.get(0), delay)
                : client.batchSendMessage(queue, bodies, delay);
    }

    @Override
    public String describeUnconsumed() {
        return "left in the queue";
    }

    @Override
    public void delete() {
        if (settings.mode() != BenchSettings.Mode.FILL) {
            created.forEach(queue -> client.deleteQueue(queue).join());
        }
    }
}
