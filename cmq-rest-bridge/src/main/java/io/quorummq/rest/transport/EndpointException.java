/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.transport;

import org.jspecify.annotations.Nullable;

/**
 * Thrown when an endpoint cannot be opened because its port is in use, its IP address is not local, or its key store
 * cannot be loaded.
 */
public final class EndpointException extends RuntimeException {
    private final ListenEndpoint endpoint;

    public EndpointException(ListenEndpoint endpoint, String reason) {
        this(endpoint, reason, null);
    }

    public EndpointException(ListenEndpoint endpoint, String reason, @Nullable Throwable cause) {
        super("cannot listen on " + endpoint.host() + ":" + endpoint.port() + ": " + reason, cause);
        this.endpoint = endpoint;
    }

    /** Returns the endpoint that could not be opened. */
    public ListenEndpoint endpoint() {
        return endpoint;
    }
}
