/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.configuration;

import io.quorummq.core.artemis.message.selector.XPathSelector;
import org.apache.activemq.artemis.api.config.ServerLocatorConfig;
import org.apache.activemq.artemis.selector.filter.ComparisonExpression;

/**
 * Lifts the process-wide limits of Artemis that would reject valid configurations, selectors and messages, which may
 * already be stored. QuorumMQ bounds their cost itself.
 */
final class ArtemisLimits {
    private ArtemisLimits() {}

    static void lift() {
        ComparisonExpression.MAX_WILDCARDS = Integer.MAX_VALUE;
        XPathSelector.install();
        // Artemis would not start with a discovery group, even an unused one.
        System.getProperties().putIfAbsent(ServerLocatorConfig.DISCOVERY_ENABLED_PROPERTY, "true");
    }
}
