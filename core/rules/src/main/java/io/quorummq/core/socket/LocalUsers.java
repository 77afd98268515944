/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.socket;

import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The user IDs of Linux, as the user namespace of this process shows them. */
final class LocalUsers {
    private static final Path OVERFLOW_UID = Path.of("/proc/sys/kernel/overflowuid");
    private static final Path UID_MAP = Path.of("/proc/self/uid_map");
    private static final long DEFAULT_OVERFLOW_UID = 65534;
    private static final String ALL_UIDS = " 4294967295";

    private LocalUsers() {}

    static boolean isOwn(long uid) throws IOException {
        // The last number of the line is the user that owns new files and sockets.
        return Files.readAllLines(Path.of("/proc/self/status")).stream()
                .anyMatch(line -> line.startsWith("Uid:") && line.strip().endsWith("\t" + uid));
    }

    /** Returns whether the ID also stands for all users that the namespace does not map, as that of nobody does. */
    static boolean isAmbiguous(long uid) throws IOException {
        if (!Files.exists(UID_MAP) || Files.readAllLines(UID_MAP).stream().anyMatch(line -> line.endsWith(ALL_UIDS))) {
            return false;
        }
        return uid
                == (Files.isReadable(OVERFLOW_UID)
                        ? Long.parseLong(Files.readAllLines(OVERFLOW_UID).get(0))
                        : DEFAULT_OVERFLOW_UID);
    }

    /** Returns whether a process whose open files this one may list holds the socket. Those of other users are hidden. */
    static boolean canInspectHolderOf(long inode) throws IOException {
        var socket = Path.of("socket:[" + inode + "]");
        try (var processes = Files.newDirectoryStream(Path.of("/proc"), "[0-9]*")) {
            for (var process : processes) {
                try (var matches = Files.newDirectoryStream(process.resolve("fd"), file -> linksTo(file, socket))) {
                    if (matches.iterator().hasNext()) {
                        return true;
                    }
                } catch (IOException | DirectoryIteratorException e) {
                    // The process belongs to another user, or has ended.
                }
            }
        }
        return false;
    }

    private static boolean linksTo(Path file, Path target) {
        try {
            return Files.readSymbolicLink(file).equals(target);
        } catch (IOException e) {
            return false;
        }
    }
}
