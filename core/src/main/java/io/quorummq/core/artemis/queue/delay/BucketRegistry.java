/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.queue.delay;

import io.quorummq.core.artemis.extension.InternalQueues;
import io.quorummq.core.delay.TimingWheel;
import io.quorummq.core.delay.TimingWheel.Bucket;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.apache.activemq.artemis.api.core.QueueConfiguration;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.postoffice.Binding;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.jspecify.annotations.Nullable;

/**
 * Manages the delay buckets, which are the internal queues in which delayed messages wait on disk. Each is created on
 * first use and never deleted, because a transaction refers to a message's queue when it sends the message and may
 * complete much later.
 */
public final class BucketRegistry {
    private final ActiveMQServer server;
    private final Map<Bucket, BucketQueue> queues = new ConcurrentHashMap<>();
    private volatile @Nullable Boolean wereStored;

    BucketRegistry(ActiveMQServer server) {
        this.server = server;
    }

    /** Returns the bucket whose queue has the given name. */
    public static Optional<Bucket> bucketOf(SimpleString name) {
        return InternalQueues.DELAY.id(name).flatMap(TimingWheel::bucket);
    }

    /** Returns the queue of a bucket. If it does not exist, creates it and waits until it is durable. */
    BucketQueue get(Bucket bucket) throws Exception {
        var known = queues.get(bucket);
        if (known != null) {
            return known;
        }
        var name = InternalQueues.DELAY.name(bucket.name());
        if (server.locateQueue(name) == null) {
            server.createQueue(
                    QueueConfiguration.of(name)
                            .setAddress(name)
                            .setRoutingType(RoutingType.ANYCAST)
                            .setDurable(true)
                            .setInternal(true)
                            .setAutoDelete(false)
                            .setAutoCreateAddress(true),
                    true);
        }
        if (server.locateQueue(name) instanceof BucketQueue made) {
            opened(made);
            return made;
        }
        throw new IllegalStateException(
                "queue " + name
                        + " is expected to be a delay bucket, but is not: the name is reserved for an internal queue of delayed messages");
    }

    /** Opens all bucket queues after the engine has loaded. */
    void open() throws Exception {
        var names = server.getPostOffice()
                .getAllBindings()
                .map(Binding::getUniqueName)
                .filter(name -> bucketOf(name).isPresent())
                .toList();
        for (var name : names) {
            if (server.locateQueue(name) instanceof BucketQueue queue) {
                opened(queue);
            }
        }
    }

    /** Returns whether there is any bucket, even before they are opened. The search is cached, because every queue asks. */
    boolean exist() {
        var known = wereStored;
        if (known == null) {
            known = Stream.of(server.getPagingManager().getStoreNames()).anyMatch(InternalQueues.DELAY::include);
            wereStored = known;
        }
        return known || !queues.isEmpty();
    }

    /** Returns all bucket queues. */
    List<BucketQueue> all() {
        return List.copyOf(queues.values());
    }

    private void opened(BucketQueue queue) throws Exception {
        queue.getPagingStore().startPaging();
        queues.put(queue.bucket(), queue);
    }
}
