/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorummq.torture.fault.FaultContext;
import io.quorummq.torture.fault.FaultFailure;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which outages fail a run, with and without {@code --allow-long-outages}. */
final class LongOutageTest {
    private static final String STRICT = "--faults=none";
    private static final String TOLERANT = STRICT + " --allow-long-outages";
    private static final Duration LIMIT = Duration.ofMinutes(1);

    private final List<String> notes = new ArrayList<>();

    @TempDir
    Path directory;

    @ParameterizedTest
    @ValueSource(strings = {STRICT, TOLERANT})
    void outageWithinItsLimitIsNotReported(String options) throws IOException {
        cluster(options).awaitRecovery(LIMIT, outageOf(LIMIT));

        assertThat(notes).isEmpty();
    }

    @Test
    void longOutageFailsByDefault() throws IOException {
        var cluster = cluster(STRICT);

        assertThatThrownBy(() -> cluster.awaitRecovery(LIMIT, outageOf(LIMIT.plusSeconds(1))))
                .isInstanceOf(FaultFailure.class)
                .hasMessage("no service");
        cluster.reportLimitViolation("too many elections");
        assertThat(cluster.hasLimitViolation()).isTrue();
    }

    @Test
    void allowedLongOutageIsOnlyReported() throws IOException {
        var cluster = cluster(TOLERANT);

        cluster.awaitRecovery(LIMIT, outageOf(LIMIT.plusSeconds(1)));
        cluster.reportLimitViolation("too many elections");

        assertThat(notes).containsExactly("SLOW: : no service", "SLOW: : too many elections");
        assertThat(cluster.hasLimitViolation()).isFalse();
    }

    @Test
    void clusterThatDoesNotRecoverFailsAlthoughLongOutagesAreAllowed() throws IOException {
        var cluster = cluster(TOLERANT);

        assertThatThrownBy(() -> cluster.awaitRecovery(LIMIT, outageOf(Duration.ofHours(1))))
                .isInstanceOf(FaultFailure.class)
                .hasMessage("no recovery within another 300 s: no service");
    }

    private ClusterUnderTest cluster(String options) throws IOException {
        return new ClusterUnderTest(null, null, TortureCommandTest.settings(directory, options), notes::add, () -> 0);
    }

    private static FaultContext.Recovery<RuntimeException> outageOf(Duration length) {
        return max -> length.compareTo(max) > 0 ? Optional.of("no service") : Optional.empty();
    }
}
