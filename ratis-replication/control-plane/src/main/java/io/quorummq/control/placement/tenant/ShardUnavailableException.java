/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.placement.tenant;

/** Thrown when a data shard did not respond to a command about a tenant. The command may still take effect. */
final class ShardUnavailableException extends RuntimeException {
    private static final long serialVersionUID = 1;

    ShardUnavailableException(int shard, String reason) {
        super("shard " + shard + " is unavailable: " + reason, null, false, false);
    }
}
