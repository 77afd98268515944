/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue;

import io.quorummq.core.artemis.extension.DeferredQueues;
import io.quorummq.core.message.QueueName;
import io.quorummq.core.queue.QueueRecord;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.apache.activemq.artemis.api.core.SimpleString;

/** Indexes the {@code GateQueue} instances of one engine by queue ID and by name. Queue IDs are never reused. */
public final class GateQueueRegistry {
    private final Map<Long, GateQueue> queues = new ConcurrentHashMap<>();

    /** The queues by their name in lower case. The lists are immutable, and nearly all have one element. */
    private final Map<String, List<GateQueue>> byLowerCaseName = new ConcurrentHashMap<>();

    private final DeadLetterSourceIndex deadLetterSources = new DeadLetterSourceIndex();
    private final DeferredQueues deferred = new DeferredQueues();

    /** Returns the stored queues that are not loaded yet. The lookups of this class load them. */
    public DeferredQueues deferred() {
        return deferred;
    }

    void add(GateQueue queue) {
        queues.put(queue.getID(), queue);
        byLowerCaseName.merge(
                lowerCase(queue.getName()),
                List.of(queue),
                (known, added) -> Stream.concat(known.stream(), added.stream()).toList());
        queue.rules().tenant().queues().add(queue);
    }

    void remove(GateQueue queue) {
        queues.remove(queue.getID(), queue);
        byLowerCaseName.computeIfPresent(lowerCase(queue.getName()), (name, known) -> {
            var rest = known.stream()
                    .filter(other -> !other.getID().equals(queue.getID()))
                    .toList();
            return rest.isEmpty() ? null : rest;
        });
        queue.rules().tenant().queues().remove(queue);
        deadLetterSources.remove(queue.getID());
        queue.table().close();
    }

    /** Indexes a queue under the CMQ record that it has just been given. */
    void applied(GateQueue queue, QueueRecord record) {
        deadLetterSources.put(queue.getID(), record);
        if (!queues.containsKey(queue.getID())) {
            deadLetterSources.remove(queue.getID()); // The queue was deleted in the meantime.
        }
    }

    /** Returns the queues whose dead-letter policy names the given queue. */
    public Stream<GateQueue> deadLetterSourcesOf(QueueName target) {
        deferred.loadForListing();
        return deadLetterSources.sourcesOf(target).stream().map(this::find).flatMap(Optional::stream);
    }

    public Optional<GateQueue> find(long id) {
        deferred.load(id);
        return Optional.ofNullable(queues.get(id));
    }

    public Collection<GateQueue> all() {
        deferred.loadForListing();
        return queues.values();
    }

    /** Returns the queues without the deferred ones, which have no consumers and no messages in memory or on pages. */
    public Collection<GateQueue> loaded() {
        return queues.values();
    }

    /** Returns the queues that have this name in any letter case. */
    public List<GateQueue> namedIgnoringCase(SimpleString name) {
        deferred.load(name);
        return byLowerCaseName.getOrDefault(lowerCase(name), List.of());
    }

    private static String lowerCase(SimpleString name) {
        return name.toString().toLowerCase(Locale.ROOT);
    }
}
