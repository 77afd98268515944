/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.tenant;

/**
 * Thrown when a request has reached a shard that does not own its tenant. The request had no effect and can be routed
 * again with a newer layout.
 */
public final class MisroutedException extends RuntimeException {
    private static final long serialVersionUID = 1;

    public MisroutedException(TenantName tenant, int shard) {
        // The stack trace is omitted, because all requests of a tenant fail with this exception while it moves.
        super("shard " + shard + " does not own tenant " + tenant, null, false, false);
    }
}
