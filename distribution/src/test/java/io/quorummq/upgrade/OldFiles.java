/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.upgrade;

import java.io.IOException;
import java.nio.file.Path;

/** What make.sh recorded of each earlier release: the instance directories that it wrote, and its commands, actions and keys. */
public enum OldFiles {
    LEVEL_1("1841587", 0),
    LEVEL_3("1c7f8178", 16_430);

    private static final Path DIRECTORY = Path.of("src/test/resources/old-release-files");

    private final String commit;
    private final int pushPort;

    OldFiles(String commit, int pushPort) {
        this.commit = commit;
        this.pushPort = pushPort;
    }

    /** The loopback port that its stored push subscription calls, or 0 if it has none. */
    int pushPort() {
        return pushPort;
    }

    Path file(String name) {
        return DIRECTORY.resolve(commit).resolve(name);
    }

    /** Puts the homes of a cluster into a directory, each by the name of its node. */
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
        return commit;
    }
}
