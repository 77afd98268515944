/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.upgrade;

import io.quorummq.config.Port;
import io.quorummq.config.PortSettings;
import io.quorummq.core.credential.Credential;
import io.quorummq.replication.ReplicationSettings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * The recordings of each release: the instance directories, backups and exports that it wrote. The newest release also
 * has its jars, commands, actions and configuration keys.
 */
public enum ReleaseFixtures {
    V0_1_0("0.1.0", 1, 3900, 16_411, 0),
    V0_2_0("0.2.0", 3, 3910, 16_421, 16_430),
    V0_3_0("0.3.0", 4, 3890, 16_441, 16_450),
    V0_4_0("0.4.0", 5, 3880, 16_464, 16_470),
    V0_5_0("0.5.0", 6, 3870, 16_491, 16_500);

    /** The first credential of every recorded cluster. */
    public static final Credential LOGIN = new Credential("AKIDstored", "secretKeyOfTheStored");

    static final Path DIRECTORY = Path.of("src/test/resources/old-release-files");

    private final String version;
    private final int level;
    private final PortSettings ports;
    private final int portOffset;
    private final int raftPort;
    private final int pushPort;

    ReleaseFixtures(String version, int level, int portOffset, int raftPort, int pushPort) {
        this.version = version;
        this.level = level;
        this.ports = new PortSettings(portOffset, Map.of(Port.RAFT, raftPort));
        this.portOffset = portOffset;
        this.raftPort = raftPort;
        this.pushPort = pushPort;
    }

    public static ReleaseFixtures newest() {
        return values()[values().length - 1];
    }

    /** Returns the highest feature level that the release supports. */
    int level() {
        return level;
    }

    /** Returns the ports of the first recorded node, which a test may use while it holds the {@link ReleasePorts}. */
    public PortSettings ports() {
        return ports;
    }

    /** Returns the ports of the three recorded nodes, which cannot be changed, and of the push endpoint. */
    public List<Integer> fixedPorts() {
        var all = new ArrayList<Integer>();
        for (var node = 0; node < 3; node++) {
            for (var port : Port.values()) {
                all.add(port.defaultNumber() + portOffset + node);
            }
            for (var shard = 0; shard < 3; shard++) {
                all.add(ReplicationSettings.shardPort(raftPort + node, shard));
            }
        }
        if (pushPort != 0) {
            all.add(pushPort);
        }
        return all;
    }

    /** Returns the loopback port that the stored push subscription calls, or 0 if there is none. */
    int pushPort() {
        return pushPort;
    }

    /** Returns the files of a recorded node that no backup contains. Plugins exist from 0.4.0 on. */
    String[] configurationFiles() {
        return compareTo(V0_4_0) < 0
                ? new String[] {"n1/etc/broker.xml"}
                : new String[] {"n1/etc/broker.xml", "n1/lib/recorded/recorded-plugin.jar"};
    }

    Path file(String name) {
        return DIRECTORY.resolve(version).resolve(name);
    }

    /** Unpacks the instance directories of a cluster, each into a subdirectory named after its node. */
    public void unpack(String cluster, Path directory) throws IOException, InterruptedException {
        extract(cluster + ".tar.gz", directory);
    }

    /** Unpacks the archive with the given file name. */
    public void extract(String archive, Path directory) throws IOException, InterruptedException {
        var tar = new ProcessBuilder("tar", "-xf", file(archive).toString(), "-C", directory.toString())
                .inheritIO()
                .start();
        if (tar.waitFor() != 0) {
            throw new IOException("tar cannot unpack " + archive);
        }
    }

    @Override
    public String toString() {
        return version;
    }
}
