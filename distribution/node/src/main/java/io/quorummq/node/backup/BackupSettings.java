/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node.backup;

import io.quorummq.core.ConfigurationException;
import io.quorummq.core.PluginProperties;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.LocalTime;
import java.time.format.DateTimeParseException;
import java.util.Map;
import java.util.Optional;

/**
 * Settings of the scheduled backups. They are read from the properties of {@link BackupPlugin}.
 *
 * @param directory empty if this node writes no scheduled backups
 * @param keep the number of backups to retain in the directory
 * @param minFreeBytes the space that a backup leaves free on the directory's file system
 * @param archiveRetention how far back any time can be restored, or zero if this node archives no logs
 */
public record BackupSettings(
        Optional<Path> directory, BackupSchedule schedule, int keep, long minFreeBytes, Duration archiveRetention) {
    private static final String DIRECTORY = "directory";
    private static final String START_TIME = "start-time";

    /** Parses the settings from plugin properties. Unknown keys and invalid values are rejected. */
    public static BackupSettings of(Map<String, String> properties) {
        var read = new PluginProperties(BackupPlugin.class, properties);
        var interval = read.seconds(
                "interval-seconds", Duration.ofDays(1), 1, Duration.ofDays(31).toSeconds());
        var startTime = read.text(START_TIME).map(text -> startTime(read, text)).orElse(LocalTime.MIDNIGHT);
        var settings = new BackupSettings(
                read.text(DIRECTORY).map(text -> directory(read, text)),
                new BackupSchedule(interval, startTime),
                read.integer("keep", 7, 1, 1000),
                read.number("min-free-bytes", 256L << 20, 0, 1L << 60),
                read.seconds(
                        "archive-seconds",
                        Duration.ZERO,
                        0,
                        Duration.ofDays(366).toSeconds()));
        read.rejectUnknownKeys();
        return settings;
    }

    /** Returns whether this node archives the logs. */
    public boolean archives() {
        return directory.isPresent() && !archiveRetention.isZero();
    }

    private static Path directory(PluginProperties read, String text) {
        var message = read.invalidValueMessage(DIRECTORY, text, "an absolute path");
        try {
            var path = Path.of(text);
            if (!path.isAbsolute()) {
                throw new ConfigurationException(message);
            }
            return path.normalize();
        } catch (InvalidPathException e) {
            throw new ConfigurationException(message, e);
        }
    }

    private static LocalTime startTime(PluginProperties read, String text) {
        try {
            return LocalTime.parse(text);
        } catch (DateTimeParseException e) {
            throw new ConfigurationException(
                    read.invalidValueMessage(START_TIME, text, "a time of day in UTC, such as 02:30"), e);
        }
    }
}
