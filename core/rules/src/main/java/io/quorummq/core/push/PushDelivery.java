/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.push;

import io.quorummq.core.topic.PushStatus;

/** Lets operators inspect and control the posting of one subscription's messages. No method blocks. */
public interface PushDelivery {
    /** Returns the health of the endpoint. Its next attempt is the end of the current pause, if there is one. */
    PushStatus status();

    /** Ends the pause that follows repeated failures or a {@code Retry-After} response. */
    void resume();
}
