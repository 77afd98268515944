/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.survey;

import java.util.List;
import java.util.Map;

/**
 * An exact inventory of the data of a stopped Artemis broker that is to be imported.
 *
 * @param paged the number of paged messages
 * @param large the number of large messages, which are stored in separate files
 * @param scheduled the number of messages that are due later
 * @param prepared the number of transactions that were prepared but neither committed nor rolled back
 * @param duplicateIds the number of IDs stored for duplicate detection
 * @param settings the number of settings of each kind that were created at runtime; they override
 *     {@code broker.xml}
 */
public record BrokerInventory(
        List<SourceQueue> queues,
        long paged,
        long large,
        long scheduled,
        int prepared,
        long duplicateIds,
        Map<String, Integer> settings) {
    /** The kind of setting that only one of Artemis' own security managers can use. */
    public static final String USERS = "users";

    /** Makes defensive copies of the collections. */
    public BrokerInventory {
        queues = List.copyOf(queues);
        settings = Map.copyOf(settings);
    }
}
