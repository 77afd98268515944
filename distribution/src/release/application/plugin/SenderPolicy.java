/* SPDX-License-Identifier: Apache-2.0 */
package com.example;

import io.quorummq.plugin.IncomingMessage;
import io.quorummq.plugin.MessagePolicy;
import io.quorummq.plugin.MessageRejectedException;

/** Records who sent a message. */
public final class SenderPolicy implements MessagePolicy {
    @Override
    public void check(IncomingMessage message) throws MessageRejectedException {
        message.setProperty("sender", message.user());
    }
}
