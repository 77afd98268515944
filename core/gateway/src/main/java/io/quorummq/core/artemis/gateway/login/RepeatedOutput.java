/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.gateway.login;

import io.netty.buffer.ByteBuf;
import org.jspecify.annotations.Nullable;

/** Recognizes the start of an engine's output, with which it repeats what the gateway has already sent. */
interface RepeatedOutput {
    /**
     * Returns the bytes that follow the repetition, or null if it is not yet complete.
     *
     * @param output the engine's output so far, without the bytes that earlier calls have consumed
     */
    @Nullable
    ByteBuf skip(ByteBuf output);
}
