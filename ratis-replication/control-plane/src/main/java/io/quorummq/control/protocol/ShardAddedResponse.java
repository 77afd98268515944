/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.protocol;

import java.util.Map;

/** The response to a request that adds a shard, with the number of the new shard. */
public record ShardAddedResponse(int shard) {
    /**
     * Parses a serialized response.
     *
     * @throws IllegalArgumentException if the bytes are not a valid response
     */
    public static ShardAddedResponse parse(byte[] bytes) {
        return new ShardAddedResponse(Math.toIntExact(Json.of(Json.parse(bytes)).number("shard")));
    }

    public byte[] bytes() {
        return Json.bytes(Map.of("shard", shard));
    }
}
