/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.convert;

import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.ServerConsumer;

/** Holds back a delivery to a client until the next leader would know that it may have happened. */
public interface DeliveryPermit {
    /** The permit of browsers, and of consumers whose queue is on another shard. */
    DeliveryPermit UNLIMITED = new Constant(true);

    DeliveryPermit WITHHELD = new Constant(false);

    /** The attachment of a consumer that has a permit of its own. */
    String ATTACHMENT = "quorummq-permit";

    static DeliveryPermit of(ServerConsumer consumer) {
        if (consumer.getAttachment(ATTACHMENT) instanceof DeliveryPermit own) {
            return own;
        }
        return !consumer.isBrowseOnly() && consumer.getQueue() instanceof Source queue ? queue.seen() : UNLIMITED;
    }

    /** Returns whether the consumer's permit and its queue's retries {@linkplain #admits admit} the message. */
    static boolean allows(ServerConsumer consumer, MessageReference ref) {
        return of(consumer).admits(ref)
                && (consumer.isBrowseOnly()
                        || !(consumer.getQueue() instanceof Source queue)
                        || queue.offer(consumer, ref));
    }

    /** Stops or resumes the deliveries to a consumer. The caller must hold the queue's monitor. */
    static void withhold(ServerConsumer consumer, boolean isWithheld) {
        consumer.addAttachment(ATTACHMENT, isWithheld ? WITHHELD : false);
    }

    /**
     * Returns whether the message may be delivered now, and sets its {@link RedeliveredFlag} if an earlier leader may have
     * delivered it. Otherwise the queue offers it again later. The caller must hold the queue's monitor.
     */
    boolean admits(MessageReference ref);

    /**
     * Runs a task that would report the queue as empty, once the messages that were held back have been offered again. Must
     * be called on the queue's executor.
     */
    void afterHeldDeliveries(Runnable task);

    /** A queue whose deliveries need a permit. */
    interface Source {
        DeliveryPermit seen();

        /** Returns false if the consumer must first settle a message that it holds. */
        boolean offer(ServerConsumer consumer, MessageReference ref);
    }

    /** A permit that holds nothing back for later. */
    record Constant(boolean isGranted) implements DeliveryPermit {
        @Override
        public boolean admits(MessageReference ref) {
            return isGranted;
        }

        @Override
        public void afterHeldDeliveries(Runnable task) {
            task.run();
        }
    }
}
