/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.request;

import io.quorummq.rest.action.Reply;

/**
 * The response to a request: either a local reply that the protocol still has to serialize, or a response that the
 * leader has already serialized.
 */
public sealed interface ApiResponse {
    /** Returns the CMQ result code, for metrics. */
    int code();

    /** A reply produced by this node. */
    record Local(Reply reply) implements ApiResponse {
        @Override
        public int code() {
            return reply.outcome().code();
        }
    }

    /** A response from the leader, in the format of {@link PeerResponseCodec}. */
    @SuppressWarnings("ArrayRecordComponent") // The array is only passed on, never compared.
    record Forwarded(int code, byte[] written) implements ApiResponse {}
}
