/* SPDX-License-Identifier: Apache-2.0 */
import io.quorummq.plugin.IncomingMessage;
import io.quorummq.plugin.MessagePolicy;
import io.quorummq.plugin.MessageRejectedException;
import io.quorummq.plugin.PluginContext;

/** A plugin that rejects messages with the property that its setting names. */
public class Gatekeeper implements MessagePolicy {
    private String forbidden;

    @Override
    public void configure(PluginContext context) {
        forbidden = context.settings().get("forbidden");
    }

    @Override
    public void check(IncomingMessage message) throws MessageRejectedException {
        if (message.properties().containsKey(forbidden)) {
            throw new MessageRejectedException("no " + forbidden);
        }
    }
}
