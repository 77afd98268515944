/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.upgrade;

import java.io.IOException;
import java.nio.file.Path;

/**
 * The fixtures that make.sh recorded for each earlier release: its own jars, the instance directories that it wrote, and
 * its commands, actions and configuration keys.
 */
public enum ReleaseFixtures {
    V0_1_0("0.1.0", 1, 0),
    V0_2_0("0.2.0", 3, 16_430),
    V0_3_0("0.3.0", 4, 16_450),
    V0_4_0("0.4.0", 5, 16_470);

    private static final Path DIRECTORY = Path.of("src/test/resources/old-release-files");

    private final String version;
    private final int level;
    private final int pushPort;

    ReleaseFixtures(String version, int level, int pushPort) {
        this.version = version;
        this.level = level;
        this.pushPort = pushPort;
    }

    static ReleaseFixtures newest() {
        return values()[values().length - 1];
    }

    /** Returns the highest feature level that the release supports. */
    int level() {
        return level;
    }

    /** Returns the loopback port that the stored push subscription calls, or 0 if there is none. */
    int pushPort() {
        return pushPort;
    }

    Path file(String name) {
        return DIRECTORY.resolve(version).resolve(name);
    }

    /** Unpacks the instance directories of a cluster, each into a subdirectory named after its node. */
    public void unpack(String cluster, Path directory) throws IOException, InterruptedException {
        var tar = new ProcessBuilder("tar", "-xzf", file(cluster + ".tar.gz").toString(), "-C", directory.toString())
                .inheritIO()
                .start();
        if (tar.waitFor() != 0) {
            throw new IOException("tar cannot unpack " + cluster);
        }
    }

    @Override
    public String toString() {
        return version;
    }
}
