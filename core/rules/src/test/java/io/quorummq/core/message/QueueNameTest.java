/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.message;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorummq.core.CmqError;
import io.quorummq.core.CmqException;
import io.quorummq.core.tenant.TenantName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class QueueNameTest {
    @ParameterizedTest
    @ValueSource(strings = {"a", "Z9", "a-b_c", "a123456789012345678901234567890123456789012345678901234567890123"})
    void acceptsNamesInCmqGrammar(String name) {
        assertThat(new QueueName(name).isCmqName()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "1a",
                "-a",
                "_a",
                "a.b",
                "a b",
                "aé",
                "订单",
                "a/b%2F",
                "ID:host-1:1:1",
                "a1234567890123456789012345678901234567890123456789012345678901234"
            })
    void acceptsExtendedNames(String name) {
        assertThat(new QueueName(name).isCmqName()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "a.*", "#", "a::b", " a", "a ", "a\nb", "a\u0085b", "a\u2028b", "a\uFFFD", "a\uD83D"})
    void rejectsOtherNamesWithCmqError(String name) {
        assertThat(QueueName.isValid(name)).isFalse();
        assertThatThrownBy(() -> new QueueName(name)).isInstanceOfSatisfying(CmqException.class, e -> {
            assertThat(e.error()).isEqualTo(CmqError.QUEUE_NAME_FORMAT);
            assertThat(e.message())
                    .startsWith("(10020)queue name format error (queueName=")
                    .contains("allowed: ");
        });
    }

    @Test
    void lengthIsLimited() {
        assertThat(QueueName.isValid("x".repeat(1000))).isTrue();
        assertThat(QueueName.isValid("x".repeat(1001))).isFalse();
    }

    @Test
    void caseIsPreservedButIgnoredWhenMatching() {
        var upper = new QueueName("ORDERS");
        var lower = new QueueName("orders");

        assertThat(upper.matches(lower)).isTrue();
        assertThat(upper).isNotEqualTo(lower);
    }

    @Test
    void extendedNamesMatchOnlyExactly() {
        var withKelvinSign = new QueueName("\u212Aey");

        assertThat(new QueueName("a.B").matches(new QueueName("a.b"))).isFalse();
        assertThat(withKelvinSign.matches(new QueueName("key"))).isFalse();
        assertThat(new QueueName("key").matches(withKelvinSign)).isFalse();
    }

    @Test
    void addressIsReadAccordingToItsOwner() {
        var acme = new TenantName("acme");

        assertThat(QueueName.fromAddress(acme, "acme.eu.orders")).contains(new QueueName(acme, "eu.orders"));
        assertThat(QueueName.fromAddress(TenantName.DEFAULT, "acme.orders")).contains(new QueueName("acme.orders"));
        assertThat(QueueName.fromAddress(acme, "ACME.orders")).isEmpty();
    }
}
