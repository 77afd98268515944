/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.protocol;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;

/**
 * The result of a leadership transfer. A transfer whose target cannot serve is reported here rather than as a
 * rejection, because the client would retry a rejected request on the next node.
 *
 * @param trouble the reason why the elected node is not serving; empty if it is
 */
public record LeadershipTransferResponse(
        @JsonInclude(JsonInclude.Include.NON_EMPTY) @JsonSetter(nulls = Nulls.AS_EMPTY)
        String trouble) {
    /** Throws {@link IllegalStateException} unless the new leader is serving. */
    public void requireServing() {
        if (!trouble.isEmpty()) {
            throw new IllegalStateException(trouble);
        }
    }
}
