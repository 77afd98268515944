/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.amqp;

import io.quorummq.core.artemis.message.selector.SelectorRewriter;
import java.util.HashMap;
import java.util.Map;
import org.apache.activemq.artemis.protocol.amqp.proton.AmqpJmsSelectorFilter;
import org.apache.activemq.artemis.protocol.amqp.proton.AmqpSupport;
import org.apache.activemq.artemis.protocol.amqp.proton.handler.EventHandler;
import org.apache.qpid.proton.amqp.DescribedType;
import org.apache.qpid.proton.amqp.Symbol;
import org.apache.qpid.proton.amqp.messaging.Source;
import org.apache.qpid.proton.engine.Link;

/**
 * Rewrites the selectors of AMQP consumers before Artemis opens their links and parses the selectors.
 * {@link SelectorRewriter} quotes non-ASCII property names and, except for durable subscriptions, adapts comparisons of
 * the delivery mode.
 */
final class LinkSelectorRewriter implements EventHandler {
    @Override
    @SuppressWarnings("unchecked") // The filter map of proton-j is a raw type.
    public void onInit(Link link) {
        if (!(link.getRemoteSource() instanceof Source source)) {
            return;
        }
        Map.Entry<Symbol, DescribedType> filter =
                AmqpSupport.findFilter(source.getFilter(), AmqpSupport.JMS_SELECTOR_FILTER_IDS);
        if (filter != null && filter.getValue().getDescribed() instanceof String selector) {
            Map<Symbol, Object> filters = new HashMap<>(source.getFilter());
            filters.put(
                    filter.getKey(),
                    new AmqpJmsSelectorFilter(
                            LinkSubscription.isDurable(source)
                                    ? SelectorRewriter.quoted(selector)
                                    : SelectorRewriter.ofAmqpConsumer(selector)));
            source.setFilter(filters);
        }
    }
}
