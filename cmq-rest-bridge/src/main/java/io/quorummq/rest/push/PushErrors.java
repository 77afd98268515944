/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.push;

import io.quorummq.core.thread.CauseChain;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.util.List;
import java.util.concurrent.TimeoutException;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/**
 * Tells the owner of a subscription why a request got no response. The texts are fixed, because the messages of the
 * exceptions name IP addresses and proxies in the operator's network.
 */
final class PushErrors {
    private static final List<Kind> KINDS = List.of(
            new Kind(
                    EndpointGuard.ForbiddenAddressException.class,
                    "the host is not public and is not in push-allowed-networks"),
            new Kind(UnknownHostException.class, "the host name cannot be resolved"),
            new Kind(SSLException.class, "the TLS handshake failed, for example because of the certificate"),
            new Kind(TimeoutException.class, "the request timed out"),
            new Kind(SocketTimeoutException.class, "connecting timed out"),
            new Kind(ConnectException.class, "the connection was refused"),
            new Kind(NoRouteToHostException.class, "the host is unreachable"));

    private PushErrors() {}

    static String describe(@Nullable Throwable failure) {
        return KINDS.stream()
                .filter(kind -> CauseChain.contains(failure, kind.type()))
                .map(Kind::text)
                .findFirst()
                .orElse("the connection failed or the response was not valid HTTP");
    }

    private record Kind(Class<? extends Throwable> type, String text) {}
}
