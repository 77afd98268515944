/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node.restore;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Path;

/**
 * A test fixture with the archived instance directory of a stopped Artemis broker. {@code old-broker/Fill.java}
 * describes its contents.
 */
public final class OldBrokerFiles {
    private static final String ARCHIVE = "/old-broker/artemis-2.55.tar.gz";

    private OldBrokerFiles() {}

    /** Unpacks the instance into the given directory. */
    public static Path unpack(Path directory) throws IOException, InterruptedException {
        var tar = new ProcessBuilder("tar", "-xzf", "-", "-C", directory.toString())
                .redirectErrorStream(true)
                .start();
        try (var archive = OldBrokerFiles.class.getResourceAsStream(ARCHIVE);
                var in = tar.getOutputStream()) {
            if (archive == null) {
                throw new IOException("there is no " + ARCHIVE);
            }
            archive.transferTo(in);
        }
        if (tar.waitFor() != 0) {
            throw new IOException("tar: " + new String(tar.getInputStream().readAllBytes(), UTF_8));
        }
        return directory;
    }
}
