/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.logging;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletionException;
import org.apache.logging.log4j.Level;
import org.apache.logging.log4j.core.Filter.Result;
import org.apache.logging.log4j.core.LogEvent;
import org.apache.logging.log4j.core.config.DefaultConfiguration;
import org.apache.logging.log4j.core.config.LoggerConfig;
import org.apache.logging.log4j.core.impl.Log4jLogEvent;
import org.apache.ratis.protocol.exceptions.ServerNotReadyException;
import org.junit.jupiter.api.Test;

/** Tests that the errors that Ratis logs during a clean shutdown are suppressed. */
final class ServerNotReadyLogFilterTest {
    private final DefaultConfiguration configuration = new DefaultConfiguration();

    @Test
    void suppressesOnlyErrorsAboutClosedServer() {
        ServerNotReadyLogFilter.addTo(configuration);

        var ratis = configuration.getLoggerConfig("org.apache.ratis.server.RaftServer$Division");
        var closing = new ServerNotReadyException("n1 is not in [STARTING, RUNNING]: current state is CLOSING");
        assertThat(result(ratis, closing)).isEqualTo(Result.DENY);
        assertThat(result(ratis, new CompletionException(closing))).isEqualTo(Result.DENY);
        assertThat(result(ratis, new IllegalStateException("no room"))).isEqualTo(Result.NEUTRAL);
    }

    @Test
    void preservesLoggerConfiguredByInstance() {
        var own = new LoggerConfig("org.apache.ratis", Level.FATAL, true);
        configuration.addLogger("org.apache.ratis", own);

        ServerNotReadyLogFilter.addTo(configuration);

        assertThat(configuration.getLoggerConfig("org.apache.ratis")).isSameAs(own);
        assertThat(own.getFilter()).isNotNull();
    }

    private static Result result(LoggerConfig logger, Throwable thrown) {
        LogEvent event = Log4jLogEvent.newBuilder().setThrown(thrown).build();
        return logger.getFilter().filter(event);
    }
}
