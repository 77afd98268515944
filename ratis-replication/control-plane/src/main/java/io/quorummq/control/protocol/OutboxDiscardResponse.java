/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.protocol;

import io.quorummq.core.queue.OutboxFlushResult;
import java.util.Map;

/** The response to {@link ClusterRequest#SHARD_DISCARD}. */
public record OutboxDiscardResponse(OutboxFlushResult result) {
    /**
     * Parses a serialized response.
     *
     * @throws IllegalArgumentException if the bytes are not a valid response
     */
    public static OutboxDiscardResponse parse(byte[] bytes) {
        var members = Json.parse(bytes);
        return new OutboxDiscardResponse(new OutboxFlushResult(
                Json.of(members).number("discarded"), Boolean.TRUE.equals(members.get("complete"))));
    }

    public byte[] bytes() {
        return Json.bytes(Map.of("discarded", result.discarded(), "complete", result.isComplete()));
    }
}
