/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectUniqueId;

import java.net.BindException;
import java.util.List;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.junit.platform.engine.DiscoverySelector;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;
import org.junit.platform.launcher.listeners.TestExecutionSummary;

/** Reruns the nested classes as Surefire does: in the same JVM, selected by the unique IDs of their failed tests. */
final class RerunGuardTest {
    @ParameterizedTest
    @ValueSource(classes = {PortInUse.class, SlowMachine.class})
    void rerunsEnvironmentFailure(Class<?> example) {
        assertThat(rerun(example).getTestsStartedCount()).isOne();
    }

    @ParameterizedTest
    @ValueSource(classes = {MissingMessage.class, OneBadInvocation.class, FailedFinalCheck.class})
    void doesNotRerunOtherFailures(Class<?> example) {
        assertThat(rerun(example).getTestsStartedCount()).isZero();
    }

    private static TestExecutionSummary rerun(Class<?> example) {
        var failures = run(List.of(selectClass(example))).getFailures();
        assertThat(failures).isNotEmpty();
        return run(failures.stream()
                .map(failure -> selectUniqueId(failure.getTestIdentifier().getUniqueId()))
                .toList());
    }

    private static TestExecutionSummary run(List<? extends DiscoverySelector> selectors) {
        var listener = new SummaryGeneratingListener();
        LauncherFactory.create()
                .execute(
                        LauncherDiscoveryRequestBuilder.request()
                                .selectors(selectors)
                                .build(),
                        listener);
        return listener.getSummary();
    }

    static final class PortInUse {
        @Test
        void fails() throws BindException {
            throw new BindException();
        }
    }

    @Tag("timing")
    static final class SlowMachine {
        @Test
        void fails() throws TimeoutException {
            throw new TimeoutException();
        }
    }

    static final class MissingMessage {
        @Test
        void fails() throws TimeoutException {
            throw new TimeoutException();
        }
    }

    static final class OneBadInvocation {
        @ParameterizedTest
        @ValueSource(ints = {1, 2})
        void fails(int deliveries) {
            assertThat(deliveries).isOne();
        }
    }

    static final class FailedFinalCheck {
        @Test
        void fails() throws BindException {
            throw new BindException();
        }

        @AfterAll
        static void check() {
            throw new AssertionError("duplicate");
        }
    }
}
