/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.upgrade;

import io.quorummq.testing.LongGroup;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests that the backup of the first release is restored with all its data. */
@ParameterizedClass
@MethodSource("clusters")
@LongGroup.Upgrade
final class StoredLevel1BackupTest extends StoredDataContract {
    @TempDir
    private static Path directory = Path.of("");

    StoredLevel1BackupTest(StoredCluster cluster) {
        super(cluster, List.of());
    }

    static Stream<StoredCluster> clusters() {
        return clustersOf(ReleaseFixtures.V0_1_0, directory, "backup");
    }
}
