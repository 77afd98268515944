/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cmqclient;

import java.net.URI;

/**
 * Thrown when a call receives no CMQ response, because of a connection failure, a timeout or a response that is not in
 * CMQ's format. The server may or may not have executed the call.
 */
public final class CmqTransportException extends RuntimeException {
    CmqTransportException(String action, URI endpoint, String reason, Throwable cause) {
        super(action + " to " + endpoint + ": " + reason, cause);
    }

    CmqTransportException(String action, URI endpoint, String reason) {
        super(action + " to " + endpoint + ": " + reason);
    }
}
