/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.upgrade;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests that the instance directories of the release with feature level 3 open with all their data. */
@ParameterizedClass
@MethodSource("clusters")
final class StoredLevel3DataTest extends StoredLevel3DataContract {
    @TempDir
    private static Path directory = Path.of("");

    /** That release used the text of a signing key verbatim, even if it starts with {@code whsec_}. */
    StoredLevel3DataTest(StoredCluster cluster) {
        super(cluster, List.of(), "whsec_c3RvcmVkLWtleS1vZi10aGUtc3Vic2NyaXB0aW9u".getBytes(UTF_8));
    }

    static Stream<StoredCluster> clusters() {
        return clustersOf(ReleaseFixtures.LEVEL_3, directory);
    }
}
