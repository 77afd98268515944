/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.upgrade;

import io.quorummq.testing.LongGroup;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Tests that the instance directories and the backup of release 0.4.0 open with all their data, including what
 * {@code FillLevel5.java} stored.
 */
@ParameterizedClass
@MethodSource("clusters")
@LongGroup.Upgrade
final class StoredLevel5DataTest extends StoredLevel5DataContract {
    @TempDir
    private static Path directory = Path.of("");

    StoredLevel5DataTest(StoredCluster cluster) {
        super(ReleaseFixtures.V0_4_0, cluster, List.of());
    }

    static Stream<StoredCluster> clusters() {
        return clustersOf(ReleaseFixtures.V0_4_0, directory, "one-node", "three-nodes", "backup");
    }
}
