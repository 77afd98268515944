/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.configuration;

import io.quorummq.core.artemis.message.selector.XPathSelector;
import org.apache.activemq.artemis.api.config.ServerLocatorConfig;
import org.apache.activemq.artemis.protocol.amqp.util.TLSEncode;
import org.apache.activemq.artemis.selector.filter.ComparisonExpression;

/**
 * Lifts the process-wide limits of Artemis that would reject valid configurations, selectors and messages, which may
 * already be stored. QuorumMQ bounds their cost itself.
 */
final class ArtemisLimits {
    /** Above the nesting that {@code AmqpEncodingValidator} accepts, which counts the levels differently. */
    private static final int AMQP_DEPTH_MAX = 4_000;

    private ArtemisLimits() {}

    /** Must be called before the first AMQP message is decoded. */
    static void lift() {
        ComparisonExpression.MAX_WILDCARDS = Integer.MAX_VALUE;
        XPathSelector.install();
        var properties = System.getProperties();
        // Artemis would not start with a discovery group, even an unused one.
        properties.putIfAbsent(ServerLocatorConfig.DISCOVERY_ENABLED_PROPERTY, "true");
        properties.putIfAbsent(TLSEncode.MAX_DECODE_DEPTH_PROPERTY, Integer.toString(AMQP_DEPTH_MAX));
        properties.putIfAbsent(TLSEncode.ZERO_WIDTH_ARRAY_ELEMENT_LIMIT_PROPERTY, Integer.toString(Integer.MAX_VALUE));
    }
}
