/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.queue;

import io.quorummq.core.tenant.TenantName;
import java.time.Duration;
import java.util.Optional;

/**
 * The messages that wait on one shard to be forwarded to an address of another shard.
 *
 * @param shard the shard that owns the address
 * @param oldestAge how long the first message has been waiting
 * @param lastError why the last attempt did not forward all of its messages, or empty if it did
 */
public record OutboxStatus(
        TenantName tenant, String address, int shard, long messages, Duration oldestAge, Optional<String> lastError) {}
