/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.remote;

import java.time.Duration;

/**
 * A part of a transaction that this shard has prepared, and whose outcome its coordinator has not reported for some time. Its
 * messages cannot be delivered until then.
 *
 * @param id the name by which an operator resolves it
 * @param coordinator the shard of the client's connection
 * @param age the time since it was prepared, or since this leader took over
 */
public record InDoubtBranch(String id, int coordinator, Duration age, int messages) {}
