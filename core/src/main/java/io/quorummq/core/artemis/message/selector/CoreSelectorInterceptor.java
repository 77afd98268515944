/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.selector;

import org.apache.activemq.artemis.api.core.Interceptor;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.protocol.core.Packet;
import org.apache.activemq.artemis.core.protocol.core.impl.wireformat.SessionCreateConsumerMessage;
import org.apache.activemq.artemis.spi.core.protocol.RemotingConnection;

/**
 * Rewrites the JMS selectors of Core protocol consumers before Artemis parses them, so that non-ASCII property names
 * and comparisons of the delivery mode work.
 */
public final class CoreSelectorInterceptor implements Interceptor {
    @Override
    public boolean intercept(Packet packet, RemotingConnection connection) {
        if (packet instanceof SessionCreateConsumerMessage create && create.getFilterString() != null) {
            create.setFilterString(SimpleString.of(
                    SelectorRewriter.ofConsumer(create.getFilterString().toString())));
        }
        return true;
    }
}
