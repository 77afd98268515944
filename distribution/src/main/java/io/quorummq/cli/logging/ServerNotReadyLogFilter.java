/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.logging;

import io.quorummq.core.thread.CauseChain;
import org.apache.logging.log4j.core.LogEvent;
import org.apache.logging.log4j.core.config.Configuration;
import org.apache.logging.log4j.core.filter.AbstractFilter;
import org.apache.ratis.protocol.exceptions.ServerNotReadyException;

/**
 * Suppresses the ERROR and stack trace that Ratis logs whenever another node contacts this node after its Raft server
 * has been closed. The filter is installed in code because every instance has its own logging configuration.
 */
final class ServerNotReadyLogFilter extends AbstractFilter {
    private static final String RATIS = "org.apache.ratis";

    static void addTo(Configuration configuration) {
        LoggingSetup.addFilter(configuration, RATIS, new ServerNotReadyLogFilter());
    }

    @Override
    public Result filter(LogEvent event) {
        return CauseChain.contains(event.getThrown(), ServerNotReadyException.class) ? Result.DENY : Result.NEUTRAL;
    }
}
