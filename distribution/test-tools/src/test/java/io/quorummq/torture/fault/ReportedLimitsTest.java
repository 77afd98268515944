/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.fault;

import static org.assertj.core.api.Assertions.assertThat;

import jakarta.jms.JMSException;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class ReportedLimitsTest {
    private final ReportedLimits limits = new ReportedLimits();

    @Test
    void findsSettingInCauseOfError() {
        var error = new JMSException("Failed to create session");
        error.initCause(new IllegalStateException("at most 5 sessions (sessions-max=5)"));

        assertThat(limits.record(error, Set.of("sessions-max"))).isTrue();
        assertThat(limits).hasToString("sessions-max");
    }

    @Test
    void connectionLimitIsNotMistakenForBrokerLimit() {
        var error = new JMSException("at most 5 sessions (connection-sessions-max=5)");

        assertThat(limits.record(error, Set.of("sessions-max"))).isFalse();
    }
}
