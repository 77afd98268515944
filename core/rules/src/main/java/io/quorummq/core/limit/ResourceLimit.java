/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.limit;

import io.quorummq.core.ErrorTexts;

/**
 * A limit on the number or memory of a resource that cannot be paged to disk, such as connections, sessions, queues or
 * transactions, or on the size of a text that a client chooses.
 */
public enum ResourceLimit {
    QUEUES("queues-max", "queues, subscriptions and topics on the broker"),
    CONNECTION_QUEUES("connection-queues-max", "temporary and non-durable queues on this connection"),
    CONNECTIONS("connections-max", "connections to the broker"),
    UNAUTHENTICATED_CONNECTIONS("unauthenticated-connections-max", "connections that have not logged in"),
    SESSIONS("sessions-max", "sessions on the broker"),
    CONNECTION_SESSIONS("connection-sessions-max", "sessions on this connection"),
    LINKS("links-max", "producers and consumers on the broker"),
    CONNECTION_LINKS("connection-links-max", "producers and consumers on this connection"),
    TRANSACTIONS("transactions-max", "open transactions on the broker"),
    CONNECTION_TRANSACTIONS("connection-transactions-max", "open transactions on this connection"),
    TRANSACTION_BYTES("transaction-bytes-max", "bytes of memory for one transaction"),
    BROKER_TRANSACTION_BYTES("broker-transaction-bytes-max", "bytes of memory for all open transactions"),
    UNSENT_BYTES("unsent-bytes-max", "bytes of memory for data that clients have not read"),
    STALLED_BACKLOG_BYTES(
            "stalled-backlog-bytes-max", "bytes in the non-durable queues of a client that does not read"),
    NAME_LENGTH("name-length-max", "characters in a name"),
    NAME_WORDS("name-words-max", "words in an address"),
    NAME_WILDCARDS("name-wildcards-max", "wildcards for any number of words in an address"),
    SELECTOR_LENGTH("selector-length-max", "characters in a selector"),
    XPATH_COST("xpath-cost-max", "points of cost in an XPATH selector");

    /** The text that every error about a limit begins with. */
    public static final String ERROR_PREFIX = ErrorTexts.RESOURCE_LIMIT;

    private final String key;
    private final String resource;

    ResourceLimit(String key, String resource) {
        this.key = key;
        this.resource = resource;
    }

    /** Returns the name of the property in {@code broker.xml}. */
    public String key() {
        return key;
    }

    /** Describes this limit with the given value, and names its setting. */
    public String describe(long max) {
        return "at most " + max + " " + resource + " (" + key + "=" + max
                + ", a property of QueuePlugin in broker.xml)";
    }
}
