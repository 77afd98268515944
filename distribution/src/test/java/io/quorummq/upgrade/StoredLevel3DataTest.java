/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.upgrade;

import io.quorummq.testing.LongGroup;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests that the instance directories and the backup of the release with feature level 3 open with all their data. */
@ParameterizedClass
@MethodSource("clusters")
@LongGroup.Upgrade
final class StoredLevel3DataTest extends StoredLevel3DataContract {
    @TempDir
    private static Path directory = Path.of("");

    StoredLevel3DataTest(StoredCluster cluster) {
        super(ReleaseFixtures.V0_2_0, cluster, List.of());
    }

    static Stream<StoredCluster> clusters() {
        return clustersOf(ReleaseFixtures.V0_2_0, directory, "one-node", "three-nodes", "backup");
    }
}
