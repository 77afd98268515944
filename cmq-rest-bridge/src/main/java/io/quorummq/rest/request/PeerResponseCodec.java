/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.request;

import io.quorummq.rest.action.Reply;

/** Encodes and decodes the leader's responses to requests that other nodes forward. */
public interface PeerResponseCodec {
    /** Encodes a complete response with the details of an error, which only nodes read. */
    byte[] writeWithDetails(Reply reply, long requestId, long clientRequestId);

    /** Returns the result code of an encoded response. */
    int code(byte[] written);

    /** Decodes a response, for protocols that have their own response format. */
    Reply read(byte[] written);
}
