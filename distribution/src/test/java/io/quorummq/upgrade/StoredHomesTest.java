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
final class StoredHomesTest extends StoredHomesContract {
    @TempDir
    private static Path directory = Path.of("");

    StoredHomesTest(StoredCluster cluster) {
        super(cluster, List.of());
    }

    static Stream<StoredCluster> clusters() {
        return clustersOf(OldFiles.LEVEL_1, directory);
    }
}
