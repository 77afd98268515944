/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.queues;

import java.util.Map;

/** The way in which a queue was created. */
enum QueueOrigin {
    CMQ {
        @Override
        void create(MatrixClients clients, String queue) {
            // These attributes allow the test messages, which may be ten days old or large.
            clients.cmq()
                    .createQueue(queue, Map.of("msgRetentionSeconds", "1296000", "maxMsgSize", "1048576"))
                    .join();
        }
    },
    /** Auto-created by the first Core producer. */
    CORE,
    /** Auto-created by the first Qpid JMS producer. */
    QPID {
        @Override
        JmsTestConnections jms(MatrixClients clients) {
            return clients.qpid();
        }
    },
    BROKER_XML {
        @Override
        JmsTestConnections jms(MatrixClients clients) {
            return clients.qpid();
        }
    },

    /** Declared with a sibling on an address of another name. */
    ANYCAST,

    /** Declared with a sibling on a topic. */
    MULTICAST;

    boolean isQualified() {
        return this == ANYCAST || this == MULTICAST;
    }

    /** Returns whether the messages are sent and received over the CMQ API. */
    boolean usesCmq() {
        return this == CMQ || isQualified();
    }

    /** Creates the queue, unless it already exists or is auto-created with its first message. */
    void create(MatrixClients clients, String queue) {}

    /** Returns the JMS client that applications use for such a queue. */
    JmsTestConnections jms(MatrixClients clients) {
        return clients.core();
    }
}
