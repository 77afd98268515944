/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.upgrade;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests that the instance directories of the first release open with all their data. */
@ParameterizedClass
@MethodSource("clusters")
final class StoredLevel1DataTest extends StoredDataContract {
    @TempDir
    private static Path directory = Path.of("");

    StoredLevel1DataTest(StoredCluster cluster) {
        super(cluster, List.of());
    }

    static Stream<StoredCluster> clusters() {
        return clustersOf(ReleaseFixtures.V0_1_0, directory, "one-node", "three-nodes");
    }
}
