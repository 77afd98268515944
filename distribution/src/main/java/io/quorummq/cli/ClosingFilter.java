/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli;

import org.apache.logging.log4j.core.LogEvent;
import org.apache.logging.log4j.core.config.Configuration;
import org.apache.logging.log4j.core.filter.AbstractFilter;
import org.apache.ratis.protocol.exceptions.ServerNotReadyException;

/**
 * Keeps back what Ratis calls an ERROR, with its stack trace, whenever this node has closed its part in the cluster and another one goes
 * on talking to it. In code, since every home has a log configuration of its own.
 */
final class ClosingFilter extends AbstractFilter {
    private static final String RATIS = "org.apache.ratis";

    static void addTo(Configuration configuration) {
        Logging.addFilter(configuration, RATIS, new ClosingFilter());
    }

    @Override
    public Result filter(LogEvent event) {
        for (var cause = event.getThrown(); cause != null; cause = cause.getCause()) {
            if (cause instanceof ServerNotReadyException) {
                return Result.DENY;
            }
        }
        return Result.NEUTRAL;
    }
}
