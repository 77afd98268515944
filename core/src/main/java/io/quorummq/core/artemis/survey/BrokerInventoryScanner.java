/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.survey;

import io.quorummq.core.ConfigurationException;
import java.io.IOException;
import java.nio.file.Files;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import org.apache.activemq.artemis.api.core.QueueConfiguration;

/** Counts the contents of a stopped Artemis broker's directories before an import, and detects missing data. */
public final class BrokerInventoryScanner {
    private final SourceBroker broker;
    private final long now;
    private final Map<Long, Long> messages = new HashMap<>();
    private final Map<Long, Long> pagedMessages = new HashMap<>();
    private long paged;
    private long large;
    private long scheduled;

    /**
     * Creates a scanner for the broker.
     *
     * @param clock determines which messages are due later
     */
    public BrokerInventoryScanner(SourceBroker broker, InstantSource clock) {
        this.broker = broker;
        this.now = clock.millis();
    }

    /**
     * Reads both journals and all pages.
     *
     * @throws ConfigurationException if data is damaged or missing
     */
    public BrokerInventory scan() throws IOException {
        var bindings = BindingsJournalReader.read(broker.bindings());
        var journal = MessageJournalReader.read(broker.journal());
        journal.forEach(this::count);
        var state = journal.paged();
        if (Files.isDirectory(broker.paging())) {
            new SourcePageReader(state, this::countPaged).read(broker.paging());
        }
        for (var queue : bindings.queues().entrySet()) {
            requirePages(queue.getValue(), pagedMessages.getOrDefault(queue.getKey(), 0L), state.count(queue.getKey()));
        }
        var queues = bindings.queues().entrySet().stream()
                .map(queue -> SourceQueue.of(queue.getValue(), messages.getOrDefault(queue.getKey(), 0L)))
                .sorted(Comparator.comparing(SourceQueue::name))
                .toList();
        return new BrokerInventory(
                queues, paged, large, scheduled, journal.prepared(), journal.duplicateIds(), bindings.settings());
    }

    /**
     * Throws if paged messages are missing. A shortfall is tolerated after a crash, because the stored count may be
     * stale.
     */
    private void requirePages(QueueConfiguration queue, long found, long noted) throws IOException {
        if (found < noted && (!Files.isDirectory(broker.paging()) || !broker.hasCrashed())) {
            throw DamageErrors.missingPages(queue.getName().toString(), broker.paging(), noted, found);
        }
    }

    private void countPaged(long id, long[] queues, boolean isLarge, long due) {
        paged++;
        for (var queue : queues) {
            pagedMessages.merge(queue, 1L, Long::sum);
        }
        count(id, queues, isLarge, due);
    }

    private void count(long id, long[] queues, boolean isLarge, long due) {
        for (var queue : queues) {
            messages.merge(queue, 1L, Long::sum);
        }
        if (due > now) {
            scheduled++;
        }
        if (isLarge) {
            large++;
            var body = broker.largeMessages().resolve(id + ".msg");
            if (!Files.exists(body)) {
                throw new ConfigurationException(
                        body + ", the body of a large message, is missing. Restore it, or delete message " + id
                                + " in the old broker");
            }
        }
    }
}
