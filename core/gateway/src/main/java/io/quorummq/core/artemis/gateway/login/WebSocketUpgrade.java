/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.gateway.login;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.quorummq.core.Digests;
import java.util.Base64;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/** The HTTP request that starts a WebSocket connection (RFC 6455). */
record WebSocketUpgrade(HttpHead request) {
    private static final String ACCEPT_SUFFIX = "258EAFA5-E914-47DA-95CA-C5AB0DC85B11";
    private static final Set<String> VERSIONS = Set.of("7", "8", "13");

    /** Returns the response that the engine would send, or empty if the request is invalid or its protocol is not served. */
    Optional<String> response(Predicate<String> servesProtocol) {
        var keys = request.values("Sec-WebSocket-Key");
        var known = request.values("Sec-WebSocket-Protocol").stream()
                .filter(name -> ClientProtocol.ofSubprotocol(name).isPresent())
                .toList();
        var selected = known.stream()
                .filter(name -> servesProtocol.test(protocolOf(name).name()))
                .findFirst();
        if (keys.size() != 1
                || request.values("Upgrade").stream().noneMatch("websocket"::equalsIgnoreCase)
                || request.values("Sec-WebSocket-Version").stream().noneMatch(VERSIONS::contains)
                || (selected.isEmpty() && !known.isEmpty())) {
            return Optional.empty();
        }
        return Optional.of("HTTP/1.1 101 Switching Protocols\r\nupgrade: websocket\r\nconnection: upgrade\r\n"
                + "sec-websocket-accept: " + acceptanceOf(keys.get(0)) + "\r\n"
                + selected.map(name -> "sec-websocket-protocol: " + name + "\r\n")
                        .orElse("") + "\r\n");
    }

    /** Returns the request for the engine, which must not enable the compression that the response has declined. */
    String withoutExtensions() {
        return request.without("Sec-WebSocket-Extensions").text();
    }

    private static ClientProtocol protocolOf(String subprotocol) {
        return ClientProtocol.ofSubprotocol(subprotocol).orElseThrow();
    }

    private static String acceptanceOf(String key) {
        var digest = Digests.named("SHA-1").digest((key + ACCEPT_SUFFIX).getBytes(ISO_8859_1));
        return Base64.getEncoder().encodeToString(digest);
    }
}
