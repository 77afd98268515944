/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.remote;

import org.apache.activemq.artemis.api.core.SimpleString;
import org.jspecify.annotations.Nullable;

/**
 * The arguments with which a session creates a consumer.
 *
 * @param queue the name of the queue, with the tenant's prefix and without the protocol's
 * @param credits the initial credit in bytes, -1 for no limit, or null for none
 * @param mayCreate whether a missing queue is created, if the address settings allow that
 * @param isRestored whether a core client is restoring the consumer after a reconnect, and would not notice an error
 */
public record ConsumerRequest(
        long id,
        SimpleString queue,
        @Nullable SimpleString selector,
        int priority,
        boolean isBrowser,
        boolean supportsLargeMessages,
        @Nullable Integer credits,
        boolean mayCreate,
        boolean isRestored) {}
