/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.upgrade;

import io.quorummq.testing.LongGroup;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests that three nodes and the backup of release 0.5.0 open with all their data. */
@ParameterizedClass
@MethodSource("clusters")
@LongGroup.Upgrade
final class StoredLevel6ClusterTest extends StoredLevel6DataContract {
    @TempDir
    private static Path directory = Path.of("");

    StoredLevel6ClusterTest(StoredCluster cluster) {
        super(cluster);
    }

    static Stream<StoredCluster> clusters() {
        return clustersOf(RELEASE, directory, "three-nodes", "backup");
    }
}
