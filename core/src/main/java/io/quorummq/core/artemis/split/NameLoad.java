/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.split;

import io.quorummq.core.tenant.TenantName;

/**
 * The load that a queue or topic puts on its shard.
 *
 * @param name in lower case and relative to the tenant
 * @param queues how much it counts toward {@code queues-max}
 * @param rate the messages that are enqueued or acknowledged per second
 * @param bytes the size of the messages in its largest queue
 */
public record NameLoad(TenantName tenant, String name, long queues, double rate, long bytes) {}
