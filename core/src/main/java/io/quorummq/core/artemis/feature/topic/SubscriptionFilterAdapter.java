/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.topic;

import io.quorummq.core.topic.SubscriptionFilter;
import java.util.Map;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.filter.Filter;
import org.apache.activemq.artemis.selector.filter.Filterable;

/**
 * Adapts the filter of a subscription to Artemis' filter interface. The filter can be changed while messages are being
 * routed.
 */
final class SubscriptionFilterAdapter implements Filter {
    /**
     * A placeholder for the filter string that Artemis stores, because its selector syntax cannot express routing key
     * matching.
     */
    private static final SimpleString TEXT = SimpleString.of("TRUE");

    private volatile SubscriptionFilter rule;

    SubscriptionFilterAdapter(SubscriptionFilter rule) {
        this.rule = rule;
    }

    /** Replaces the filter for all later messages. */
    void change(SubscriptionFilter other) {
        rule = other;
    }

    @Override
    public boolean match(Message message) {
        var labels = MessageLabels.of(message);
        return rule.matches(labels.tags(), labels.routingKey());
    }

    @Override
    public boolean match(Map<String, String> names) {
        throw new UnsupportedOperationException(
                "a subscription filter can only match messages, because only messages have tags and routing keys");
    }

    @Override
    public boolean match(Filterable other) {
        throw new UnsupportedOperationException(
                "a subscription filter can only match messages, because only messages have tags and routing keys");
    }

    @Override
    public SimpleString getFilterString() {
        return TEXT;
    }
}
