/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.security;

import org.apache.activemq.artemis.spi.core.protocol.RemotingConnection;

/** The request with which a client completes an XA branch. */
public record XaCompletion(Kind kind, RemotingConnection connection) {
    /** The requested outcome. */
    public enum Kind {
        ONE_PHASE_COMMIT,
        TWO_PHASE_COMMIT,
        ROLLBACK
    }
}
