/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.request;

import io.quorummq.rest.action.Reply;

/** The form in which the node that leads answers requests that others forward: the same in every release. */
public interface PeerAnswers {
    /** The whole answer. */
    byte[] write(Reply reply, long requestId, long clientRequestId);

    /** The code in an answer. */
    int code(byte[] written);

    /** The reply that was written, for a protocol that has a form of its own. */
    Reply read(byte[] written);
}
