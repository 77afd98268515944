/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.junit;

import io.quorummq.plugin.IncomingMessage;
import io.quorummq.plugin.MessagePolicy;
import io.quorummq.plugin.MessageRejectedException;
import io.quorummq.plugin.PluginContext;
import java.util.function.LongConsumer;

/** The example of docs/features/plugins.md. */
public final class SenderPolicy implements MessagePolicy {
    private String required;
    private LongConsumer stamped;

    @Override
    public void configure(PluginContext context) {
        required = context.settings().get("required");
        if (required == null) {
            throw new IllegalArgumentException("property required is missing");
        }
        stamped = context.counter("stamped");
    }

    @Override
    public void check(IncomingMessage message) throws MessageRejectedException {
        if (!message.properties().containsKey(required)) {
            throw new MessageRejectedException("the property " + required + " is missing");
        }
        message.setProperty("sender", message.user());
        stamped.accept(1);
    }
}
