/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.backup;

import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.Optional;
import java.util.UUID;
import java.util.regex.Pattern;

/**
 * The directory of a scheduled backup, such as {@code 20260131T020000Z-n1-3f2a9c1e}. It is named after its start, its node and its
 * cluster, and its name ends in {@value #PARTIAL} until it has been verified.
 */
public record ScheduledBackup(Path path, Instant started, String node, String clusterSuffix, boolean isPartial) {
    public static final String PARTIAL = ".partial";
    public static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuuMMdd'T'HHmmss'Z'", Locale.ROOT).withZone(ZoneOffset.UTC);

    private static final Pattern NAME =
            Pattern.compile("(\\d{8}T\\d{6}Z)-([\\w.-]+)(-[0-9a-f]{8})(" + Pattern.quote(PARTIAL) + ")?");

    /** Returns the part of the name that stands for a cluster. */
    public static String suffixOf(UUID cluster) {
        return "-" + cluster.toString().substring(0, 8);
    }

    /** Returns empty unless the path is a directory with such a name. */
    public static Optional<ScheduledBackup> at(Path path) {
        var name = NAME.matcher(String.valueOf(path.getFileName()));
        if (!name.matches() || !Files.isDirectory(path, LinkOption.NOFOLLOW_LINKS)) {
            return Optional.empty();
        }
        try {
            return Optional.of(new ScheduledBackup(
                    path,
                    Instant.from(TIME.parse(name.group(1))),
                    name.group(2),
                    name.group(3),
                    name.group(4) != null));
        } catch (DateTimeException noValidTime) {
            return Optional.empty();
        }
    }
}
