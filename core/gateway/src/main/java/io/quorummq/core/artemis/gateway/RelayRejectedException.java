/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.gateway;

/** Thrown when the relay port must reject a connection. The message describes the caller. */
final class RelayRejectedException extends Exception {
    private final RelayResponse response;

    RelayRejectedException(RelayResponse response, String reason) {
        super(reason);
        this.response = response;
    }

    RelayResponse response() {
        return response;
    }
}
