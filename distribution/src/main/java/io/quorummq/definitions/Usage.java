/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.definitions;

import io.quorummq.cmqclient.ResponseRow;

/** What the deletion of an existing queue, topic or subscription depends on. */
record Usage(long messages, Owner owner) {

    /** Who decides whether the object exists. */
    enum Owner {
        DEFINITIONS,
        /** {@code broker.xml} or the live settings declare it or send messages to it. */
        CONFIGURATION,
        /** It is state of the broker, such as a retained message or the pattern of a wildcard subscription. */
        BROKER,
        /** It is a topic with a non-durable subscriber, which ends only when its client leaves. */
        SUBSCRIBER
    }

    /** Reads a row of DescribeQueues or DescribeTopics. */
    static Usage of(ResponseRow row) {
        var owner = row.is("configured") ? Owner.CONFIGURATION : Owner.DEFINITIONS;
        return new Usage(row.number("messages"), owner);
    }
}
