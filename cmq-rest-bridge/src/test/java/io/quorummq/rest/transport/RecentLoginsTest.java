/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.core.credential.Credential;
import java.security.SecureRandom;
import java.time.Instant;
import org.junit.jupiter.api.Test;

final class RecentLoginsTest {
    private Instant now = Instant.EPOCH;
    private final RecentLogins recent = new RecentLogins(() -> now);

    @Test
    void exemptionCannotBeUsedToTestKeysWithoutLimit() {
        recent.add(RecentLogins.fingerprint("here", "anna", "right"));
        recent.add(RecentLogins.fingerprint("there", "anna", "right"));

        var generated = Credential.generate(new SecureRandom()).secretKey();
        recent.add(RecentLogins.fingerprint("here", "anna", generated));

        for (var guess = 0; guess < 100; guess++) {
            assertThat(recent.exempts("here", "anna", "right")).isTrue();
            assertThat(recent.exempts("here", "anna", "guess " + guess)).isFalse();
        }

        assertThat(recent.exempts("here", "anna", "right")).isFalse();
        assertThat(recent.exempts("here", "anna", generated)).isTrue();
        assertThat(recent.exempts("there", "anna", "right")).isTrue();
        now = now.plusSeconds(60);
        assertThat(recent.exempts("here", "anna", "right")).isTrue();
    }
}
