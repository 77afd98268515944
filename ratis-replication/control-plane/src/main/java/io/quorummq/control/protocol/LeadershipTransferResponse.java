/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.protocol;

import java.util.Map;
import java.util.Objects;

/**
 * The result of a leadership transfer. A transfer whose target cannot serve is reported here rather than as a
 * rejection, because the client would retry a rejected request on the next node.
 *
 * @param trouble the reason why the elected node is not serving; empty if it is
 */
public record LeadershipTransferResponse(String trouble) {
    private static final String TROUBLE = "trouble";

    /**
     * Parses a serialized response.
     *
     * @throws IllegalArgumentException if the bytes are not a valid response
     */
    public static LeadershipTransferResponse parse(byte[] bytes) {
        return new LeadershipTransferResponse(
                Objects.requireNonNullElse(Json.of(Json.parse(bytes)).textOrNull(TROUBLE), ""));
    }

    public byte[] bytes() {
        return Json.bytes(trouble.isEmpty() ? Map.of() : Map.of(TROUBLE, trouble));
    }
}
