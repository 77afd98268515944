/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.remote;

import io.quorummq.core.artemis.feature.outbox.EncodedMessage;
import io.quorummq.core.artemis.message.convert.FailureReport;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A message on a {@link Link}. Clients, consumers and calls have numbers that the connection's shard chooses. */
sealed interface Frame {
    /** The work of a {@link Request}, which {@link OwnerRequests} does. */
    enum Operation {
        QUERY_QUEUE,
        QUERY_ADDRESS,
        MATCH_QUEUE,
        CREATE_QUEUE,
        CREATE_SHARED_QUEUE,
        DELETE_QUEUE,
        DESTROY_QUEUE,
        CREATE_ADDRESS,
        DELETE_ADDRESS,
        MQTT,
        /** Corrects the routing type of a subscription that is stored as a queue. */
        MAKE_MULTICAST,
        // These are sent for NO_CLIENT.
        DESCRIBE_TARGET,
        FIND_CLIENT_ID,
        SEND_CHECK_BACKS,
        // These need feature level 7, and are sent for NO_CLIENT.
        MEASURE_BACKLOG,
        FIND_DUPLICATE,
        FORGET_TARGETS
    }

    /** The client of a request that needs no session, and that {@link OwnerQueries} answers. */
    long NO_CLIENT = 0;

    /** What happens to a released message. */
    enum Outcome {
        /** It returns to its queue after the redelivery delay. */
        REDELIVER,
        /** Like {@link #REDELIVER}, but it waits even without an attempt, because the client does not report attempts. */
        REDELIVER_UNREPORTED,
        /** It returns to its queue at once. */
        RETURN,
        /** It returns to its queue, because an OpenWire client has taken it for a duplicate. */
        DUPLICATE,
        REJECTED,
        /** Like {@link #REJECTED}, because a core client has acknowledged it without reading its body. */
        UNREAD,
        EXPIRED,
        UNCONVERTIBLE
    }

    record DeliveryId(long consumer, long delivery) {}

    /**
     * One released message.
     *
     * @param count its delivery count, which only the connection's shard can tell
     * @param isRefused whether the consumer must not get it again
     * @param isFlagged whether an application may have seen it, whatever its count
     * @param failure needs feature level 7
     */
    record Released(
            long delivery,
            int count,
            boolean isRefused,
            boolean isFlagged,
            @Nullable FailureReport failure) {}

    // From the connection's shard to the owner

    /** Introduces a client connection. An absent client ID is empty. */
    record Open(long client, String account, String protocol, String address, String clientId, boolean isJms)
            implements Frame {}

    /** Ends a client connection, once its consumers have been detached. */
    record Close(long client) implements Frame {}

    /** Queries, creates or deletes a queue or an address. */
    record Request(long call, long client, Operation operation, List<String> arguments) implements Frame {}

    /** Routes a message to a temporary queue or topic. */
    record Send(long call, long client, String address, int routingType, EncodedMessage message) implements Frame {}

    /**
     * Creates a consumer without credit. The response is the configuration of its queue.
     *
     * @param ifMissing the configuration with which to create a missing queue, or an empty string
     */
    record Attach(
            long call,
            long client,
            long consumer,
            String queue,
            String selector,
            int priority,
            boolean isBrowser,
            String ifMissing)
            implements Frame {}

    /** Sets the totals up to which a consumer may deliver, counted from its last recall. */
    record Credit(long consumer, long messages, long bytes) implements Frame {}

    /** Takes back the credit, and every delivery after the last one that the client has got. */
    record Recall(long consumer, long lastDelivery) implements Frame {}

    /** Asks for a response when the credit is used up or the queue has nothing more for the consumer. */
    record Flush(long call, long consumer) implements Frame {}

    /** Closes a consumer. The deliveries that were not recalled can still be settled. */
    record Detach(long call, long consumer) implements Frame {}

    /** Settles deliveries in any other way than by acknowledging them. */
    record Release(long consumer, Outcome outcome, List<Released> deliveries) implements Frame {}

    /**
     * Acknowledges deliveries, all of them or none.
     *
     * @param transaction the transaction for which to prepare a branch, or 0 to commit at once
     * @param isAsync whether the client does not wait for the outcome
     */
    record Acknowledge(long call, long transaction, boolean isAsync, List<DeliveryId> deliveries) implements Frame {}

    /** Rolls back a branch and leaves its deliveries unsettled. */
    record Unprepare(long transaction) implements Frame {}

    // From the owner to the connection's shard

    /**
     * Responds to the frame with the same call number.
     *
     * @param error the code of the exception, whose text is then the only value, or {@link #SUCCESS}
     */
    record Response(long call, int error, List<String> values) implements Frame {
        static final int SUCCESS = -1;
    }

    /**
     * Delivers a message.
     *
     * @param recalls the number of recalls that the owner had seen
     * @param needsNewId whether an OpenWire client would take the message for a duplicate
     * @param isFlagged whether an application may have seen it, whatever its count
     */
    record Deliver(
            long consumer,
            int recalls,
            long delivery,
            int count,
            boolean needsNewId,
            boolean isFlagged,
            MqttShards.Origin origin,
            EncodedMessage message)
            implements Frame {}

    /** Reports that a browser has got all messages. */
    record EndOfQueue(long consumer, int recalls) implements Frame {}

    /** Reports that a consumer was closed together with its queue. */
    record QueueDeleted(long consumer) implements Frame {}

    /** Asks for a client connection to be closed. */
    record Disconnect(long client, String reason) implements Frame {}
}
