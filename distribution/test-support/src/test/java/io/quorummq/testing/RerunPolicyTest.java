/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import java.net.BindException;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeoutException;
import java.util.stream.Stream;
import org.awaitility.core.ConditionTimeoutException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.platform.engine.TestTag;

final class RerunPolicyTest {
    /** Returns each failure, whether it is rerun by default, and whether it is rerun with the tag. */
    static Stream<Arguments> failures() {
        var portInUseThenAssertion = new BindException();
        portInUseThenAssertion.addSuppressed(new AssertionError("duplicate"));
        return Stream.of(
                arguments(new CompletionException(new BindException()), true, true),
                arguments(new IllegalStateException("cannot listen: Address already in use"), true, true),
                arguments(new CompletionException(new TimeoutException()), false, true),
                arguments(new ConditionTimeoutException("not ready", new AssertionError()), false, true),
                arguments(new AssertionError("lost"), false, false),
                arguments(new AssertionError("lost", new TimeoutException()), false, false),
                arguments(new AssertionError("lost; the log says: Address already in use"), false, false),
                arguments(new NullPointerException("message"), false, false),
                arguments(portInUseThenAssertion, false, false));
    }

    @ParameterizedTest
    @MethodSource("failures")
    void allowsRerunOnlyForEnvironmentFailures(Throwable failure, boolean byDefault, boolean withTag) {
        assertThat(RerunPolicy.allowsRerun(failure, Set.of())).isEqualTo(byDefault);
        assertThat(RerunPolicy.allowsRerun(failure, Set.of(TestTag.create("timing"))))
                .isEqualTo(withTag);
    }
}
