/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.tenant;

import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * One shard's side of the exchange that makes the limits of a tenant with names on several shards apply to the whole
 * tenant. No method blocks.
 */
public interface SharedLimits {
    /** Returns a report for each such tenant of which this shard has a part. Must be called about once a second. */
    List<UsageReport> sample();

    /**
     * Counts another shard's use against the limits. A report of the tenant's home shard also replaces the limits, and
     * the stage completes when that is durable.
     */
    CompletionStage<Void> accept(UsageReport report);
}
