/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.logging;

import io.quorummq.core.ConfigurationException;
import io.quorummq.core.LineSanitizer;
import io.quorummq.core.artemis.configuration.ConfigFinding;
import io.quorummq.core.file.FileFailure;
import io.quorummq.core.file.FileTrees;
import io.quorummq.core.thread.FutureFailure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Properties;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.apache.logging.log4j.Level;
import org.apache.logging.log4j.core.LoggerContext;
import org.apache.logging.log4j.core.config.ConfigurationSource;
import org.apache.logging.log4j.core.config.plugins.util.PluginManager;
import org.apache.logging.log4j.core.config.properties.PropertiesConfigurationBuilder;
import org.apache.logging.log4j.status.StatusData;
import org.apache.logging.log4j.status.StatusListener;
import org.apache.logging.log4j.status.StatusLogger;

/**
 * Finds the faults of a logging configuration by letting Log4j load it. The trial opens neither the node's log files nor
 * a connection: files are created in a temporary directory, and other appenders are replaced with the console.
 */
public final class LogConfigCheck {
    private static final Pattern APPENDER_TYPE = Pattern.compile("(appender\\.[^.]+\\.)type");

    private final Path file;
    private final List<ConfigFinding> findings = new ArrayList<>();

    private LogConfigCheck(Path file) {
        this.file = file;
    }

    /** Returns the findings. A missing file has none, because a starting node creates it. */
    public static List<ConfigFinding> of(Path file, LogFormat format) {
        var check = new LogConfigCheck(file);
        try {
            if (Files.exists(file)) {
                check.check(LogConfigFile.read(file, format));
            }
        } catch (ConfigurationException e) {
            check.findings.add(ConfigFinding.error(String.valueOf(e.getMessage())));
        } catch (IOException | RuntimeException e) {
            check.add(Level.ERROR, FutureFailure.text(e));
        }
        return check.findings.stream().distinct().toList();
    }

    private void check(Properties settings) throws IOException {
        checkTypes(settings);
        if (!findings.isEmpty()) {
            return; // Log4j would only add the consequences.
        }
        Path scratch;
        try {
            scratch = Files.createTempDirectory("quorummq-check");
        } catch (IOException e) {
            add(
                    Level.WARN,
                    "checked only in part, because no temporary directory could be created: " + FileFailure.text(e));
            return;
        }
        try {
            isolate(settings, scratch);
            load(settings);
        } finally {
            FileTrees.delete(scratch);
        }
    }

    private void checkTypes(Properties settings) {
        var plugins = new PluginManager("Core");
        plugins.collectPlugins();
        for (var key : new TreeSet<>(settings.stringPropertyNames())) {
            var type = settings.getProperty(key, "").strip();
            if (key.startsWith("appender.") && key.endsWith(".type") && plugins.getPluginType(type) == null) {
                add(
                        Level.ERROR,
                        key + " is '" + type
                                + "'; allowed: a Log4j plugin of the installation or of the instance's lib directory");
            }
        }
    }

    private static void isolate(Properties settings, Path scratch) {
        settings.keySet().removeAll(List.of("status", "dest", "monitorInterval", "advertiser"));
        settings.replaceAll((key, value) -> key.toString().endsWith(".basePath") ? scratch.toString() : value);
        var files = 0;
        for (var key : settings.stringPropertyNames()) {
            var matcher = APPENDER_TYPE.matcher(key);
            if (!matcher.matches() || settings.getProperty(key, "").strip().equalsIgnoreCase("Console")) {
                continue;
            }
            var appender = matcher.group(1);
            if (settings.containsKey(appender + "fileName")) {
                settings.setProperty(
                        appender + "fileName", scratch.resolve(++files + ".log").toString());
                // A rollover at startup would rename and delete old files.
                settings.computeIfPresent(appender + "filePattern", (name, pattern) -> scratch + "/" + pattern);
            } else {
                var kept = Pattern.compile(Pattern.quote(appender) + "(name|layout\\..*|filter\\..*)");
                settings.keySet()
                        .removeIf(other -> other.toString().startsWith(appender)
                                && !kept.matcher(other.toString()).matches());
                settings.setProperty(key, "Console");
            }
        }
    }

    private void load(Properties settings) {
        var listener = new StatusCollector();
        StatusLogger.getLogger().registerListener(listener);
        try (var context = new LoggerContext("check")) {
            var configuration = new PropertiesConfigurationBuilder()
                    .setConfigurationSource(ConfigurationSource.NULL_SOURCE)
                    .setRootProperties(settings)
                    .setLoggerContext(context)
                    .build();
            configuration.initialize();
            configuration.getAppenders().values().forEach(appender -> appender.stop());
        } finally {
            StatusLogger.getLogger().removeListener(listener);
        }
    }

    private void add(Level level, String problem) {
        var text = file + ": " + LineSanitizer.of(problem, 500);
        findings.add(level.isMoreSpecificThan(Level.ERROR) ? ConfigFinding.error(text) : ConfigFinding.warning(text));
    }

    /** Collects what Log4j reports while this thread loads the configuration. */
    private final class StatusCollector implements StatusListener {
        private final Thread loader = Thread.currentThread();

        @Override
        public void log(StatusData data) {
            if (Thread.currentThread().equals(loader)) {
                add(data.getLevel(), data.getMessage().getFormattedMessage());
            }
        }

        @Override
        public Level getStatusLevel() {
            return Level.WARN;
        }

        @Override
        public void close() {}
    }
}
