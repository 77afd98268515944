/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.tenant;

import io.quorummq.core.LineSanitizer;

/**
 * Thrown when a request has reached a shard that does not own its tenant or its name. The request had no effect and
 * can be routed again with a newer layout.
 */
public final class MisroutedException extends RuntimeException {
    private static final long serialVersionUID = 1;
    private static final int SHOWN_CHARACTERS_MAX = 256;

    public MisroutedException(TenantName tenant, int shard) {
        // The stack trace is omitted, because all requests of a tenant fail with this exception while it moves.
        super("shard " + shard + " does not own tenant " + tenant, null, false, false);
    }

    /** Creates the exception for a tenant-relative name that another shard of the tenant has. */
    public MisroutedException(TenantName tenant, String name, int shard) {
        super(
                "shard " + shard + " does not own the name " + LineSanitizer.of(name, SHOWN_CHARACTERS_MAX)
                        + " of tenant " + tenant,
                null,
                false,
                false);
    }
}
