/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.localcluster;

/** Thrown when a test cluster cannot be created or does not reach an expected state. */
public final class ClusterFailure extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public ClusterFailure(String message) {
        super(message);
    }
}
