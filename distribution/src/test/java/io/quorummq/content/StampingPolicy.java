/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.content;

import io.quorummq.plugin.IncomingMessage;
import io.quorummq.plugin.MessagePolicy;
import io.quorummq.plugin.MessageRejectedException;

/** Reads the properties of the messages of {@link BareMessageCheck}, and adds one on the path {@code STAMPED}. */
public final class StampingPolicy implements MessagePolicy {
    static final String STAMP = Content.GENERATED + "stamp";

    @Override
    public void check(IncomingMessage message) throws MessageRejectedException {
        if (message.destination().startsWith("bare-")
                && !message.properties().containsKey(STAMP)
                && message.destination().endsWith("STAMPED")) {
            message.setProperty(STAMP, true);
        }
    }
}
