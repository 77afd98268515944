/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.logging;

import io.quorummq.core.ErrorTexts;
import org.apache.logging.log4j.core.LogEvent;
import org.apache.logging.log4j.core.config.Configuration;
import org.apache.logging.log4j.core.filter.AbstractFilter;

/** Suppresses the warning that Artemis logs for every request that the memory alarm rejects. The alarm logs its own state. */
final class MemoryAlarmFilter extends AbstractFilter {
    static void addTo(Configuration configuration) {
        LoggingSetup.addFilter(configuration, "org.apache.activemq.artemis", new MemoryAlarmFilter());
    }

    @Override
    public Result filter(LogEvent event) {
        var thrown = event.getThrown();
        return thrown != null && ErrorTexts.isMemoryAlarm(thrown) ? Result.DENY : Result.NEUTRAL;
    }
}
