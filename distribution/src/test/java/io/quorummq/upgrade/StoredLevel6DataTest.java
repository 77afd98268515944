/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.upgrade;

import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests that a single node of release 0.5.0 opens with all its data. */
@ParameterizedClass
@MethodSource("clusters")
final class StoredLevel6DataTest extends StoredLevel6DataContract {
    @TempDir
    private static Path directory = Path.of("");

    StoredLevel6DataTest(StoredCluster cluster) {
        super(cluster);
    }

    static Stream<StoredCluster> clusters() {
        return clustersOf(RELEASE, directory, "one-node");
    }
}
