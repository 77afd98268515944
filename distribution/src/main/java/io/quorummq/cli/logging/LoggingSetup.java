/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.logging;

import io.quorummq.config.InstallationDirectory;
import io.quorummq.config.InstanceDirectory;
import io.quorummq.core.ConfigurationException;
import io.quorummq.core.artemis.configuration.ConfigFinding;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.apache.logging.log4j.LogManager;
import org.apache.logging.log4j.core.Filter;
import org.apache.logging.log4j.core.LoggerContext;
import org.apache.logging.log4j.core.config.Configuration;
import org.apache.logging.log4j.core.config.Configurator;
import org.apache.logging.log4j.core.config.LoggerConfig;
import org.slf4j.bridge.SLF4JBridgeHandler;

/** Configures logging for this process. It must be called before anything is logged. */
public final class LoggingSetup {
    private static final String PROVIDER = "slf4j.provider";
    private static final String INSTALLATIONS = "org.apache.ratis.server.impl.SnapshotInstallationHandler";

    private LoggingSetup() {}

    /**
     * Configures logging from the instance's own logging configuration.
     *
     * @throws ConfigurationException if that configuration has an error, which could leave the node without an audit log
     */
    public static void configure(InstanceDirectory home, LogFormat format) {
        System.clearProperty(PROVIDER);
        System.setProperty("log4j2.logEventFactory", SingleLineEventFactory.class.getName());
        System.setProperty("quorummq.log", home.log().toString());
        System.setProperty(
                "log4j2.configurationFile", home.logConfiguration().toUri().toString());
        var defaults = InstallationDirectory.ofThisProcess().template("log4j2.properties");
        LogConfigFile.converted(home.logConfiguration(), defaults, format)
                .ifPresent(source -> Configurator.initialize(LoggingSetup.class.getClassLoader(), source));
        silenceSnapshotTransferErrors();
        if (LogManager.getContext(LoggingSetup.class.getClassLoader(), false) instanceof LoggerContext context) {
            ServerNotReadyLogFilter.addTo(context.getConfiguration());
            MemoryAlarmFilter.addTo(context.getConfiguration());
            RepeatedWarningFilter.addTo(context.getConfiguration());
            context.updateLoggers();
        }
        SLF4JBridgeHandler.removeHandlersForRootLogger();
        SLF4JBridgeHandler.install();
        // Avoid creating log records that the bridge would discard.
        Logger.getLogger("").setLevel(Level.WARNING);
        if (!isUnchanged(home.logConfiguration(), defaults)) {
            LogConfigCheck.of(home.logConfiguration(), format).stream()
                    .filter(ConfigFinding::isError)
                    .findFirst()
                    .ifPresent(error -> {
                        throw new ConfigurationException(error.text());
                    });
        }
    }

    /** Saves most starts the time of loading the configuration twice. */
    private static boolean isUnchanged(Path file, Path defaults) {
        try {
            return Files.mismatch(file, defaults) < 0;
        } catch (IOException reportedByTheCheck) {
            return false;
        }
    }

    /** Applies a filter to a logger and its descendants, whether or not the configuration names that logger. */
    static void addFilter(Configuration configuration, String logger, Filter filter) {
        if (!configuration.getLoggerConfig(logger).getName().equals(logger)) {
            configuration.addLogger(logger, new LoggerConfig(logger, null, true));
        }
        configuration.getLoggerConfig(logger).addFilter(filter);
    }

    /**
     * Disables the error that Ratis logs when it has to request a snapshot transfer again, as happens after every
     * leader change. QuorumMQ logs the progress of snapshot transfers itself.
     */
    private static void silenceSnapshotTransferErrors() {
        if (org.apache.logging.log4j.Level.ERROR.equals(
                LogManager.getLogger(INSTALLATIONS).getLevel())) {
            Configurator.setLevel(INSTALLATIONS, org.apache.logging.log4j.Level.OFF);
        }
    }

    /** Disables logging. Short-lived commands report their results on their own output. */
    public static void off() {
        System.setProperty("slf4j.internal.verbosity", "WARN");
        System.setProperty(PROVIDER, "org.slf4j.helpers.NOP_FallbackServiceProvider");
        Logger.getLogger("").setLevel(Level.OFF);
    }
}
