/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.queue;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorummq.core.CmqError;
import io.quorummq.core.CmqException;
import io.quorummq.core.Limits;
import io.quorummq.core.message.QueueName;
import java.time.Duration;
import java.util.Arrays;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class AttributeChangesTest {
    private static final QueueName TARGET = new QueueName("dead");

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        MAX_MESSAGES       | maxMsgHeapNum       | 1000000 | 1000000000
        POLLING_WAIT       | pollingWaitSeconds  | 0       | 30
        VISIBILITY_TIMEOUT | visibilityTimeout   | 1       | 43200
        MAX_MESSAGE_BYTES  | maxMsgSize          | 1024    | 1048576
        RETENTION          | msgRetentionSeconds | 30      | 1296000
        """)
    void acceptsRangeBoundsAndRejectsValuesBeyond(QueueAttribute attribute, String parameter, long min, long max) {
        assertThat(attribute.parameter()).isEqualTo(parameter);
        for (var value : new long[] {min, max}) {
            var changed =
                    AttributeChanges.none().with(attribute, value).applyTo(QueueAttributes.DEFAULT, Limits.DEFAULT);
            assertThat(attribute.of(changed)).isEqualTo(value);
        }
        assertRejected(CmqError.OUT_OF_RANGE, () -> AttributeChanges.none().with(attribute, min - 1));
        assertRejected(CmqError.OUT_OF_RANGE, () -> AttributeChanges.none().with(attribute, max + 1));
    }

    @Test
    void changesOnlyGivenAttributes() {
        var changed = AttributeChanges.none()
                .with(QueueAttribute.VISIBILITY_TIMEOUT, 5)
                .applyTo(QueueAttributes.DEFAULT, Limits.DEFAULT);

        assertThat(changed).isEqualTo(QueueAttributes.DEFAULT.with(QueueAttribute.VISIBILITY_TIMEOUT, 5));
    }

    @Test
    void rewindTimeCannotExceedRetentionWhicheverChanges() {
        var rewind = AttributeChanges.none().with(QueueAttribute.REWIND, 1000).with(QueueAttribute.RETENTION, 1000);
        var rewinding = rewind.applyTo(QueueAttributes.DEFAULT, Limits.DEFAULT);

        assertRejected(
                CmqError.REWIND_OVER_RETENTION,
                () -> AttributeChanges.none()
                        .with(QueueAttribute.RETENTION, 999)
                        .applyTo(rewinding, Limits.DEFAULT));
        assertRejected(
                CmqError.REWIND_OVER_RETENTION,
                () -> AttributeChanges.none().with(QueueAttribute.REWIND, 1001).applyTo(rewinding, Limits.DEFAULT));
        assertRejected(CmqError.OUT_OF_RANGE, () -> AttributeChanges.none().with(QueueAttribute.REWIND, -1));
    }

    @Test
    void deadLetterValuesAreRangeCheckedAndAgeStaysBelowRetention() {
        assertRejected(
                CmqError.DEAD_LETTER_PARAMETERS,
                () -> AttributeChanges.none().with(DeadLetterPolicy.byReceiveCount(TARGET, 0)));
        assertRejected(
                CmqError.DEAD_LETTER_PARAMETERS,
                () -> AttributeChanges.none().with(DeadLetterPolicy.byReceiveCount(TARGET, 1001)));
        assertRejected(
                CmqError.DEAD_LETTER_PARAMETERS,
                () -> AttributeChanges.none().with(DeadLetterPolicy.byAge(TARGET, Duration.ofSeconds(43_201))));
        var byAge = AttributeChanges.none()
                .with(DeadLetterPolicy.byAge(TARGET, Duration.ofMinutes(5)))
                .applyTo(QueueAttributes.DEFAULT, Limits.DEFAULT);
        assertRejected(
                CmqError.DEAD_LETTER_PARAMETERS,
                () -> AttributeChanges.none()
                        .with(QueueAttribute.RETENTION, 300)
                        .applyTo(byAge, Limits.DEFAULT));
    }

    @Test
    void configuredMaxMessageSizeAppliesOnlyToNewValues() {
        var old = Limits.DEFAULT.withMessageBytes(32_768);

        assertRejected(
                CmqError.OUT_OF_RANGE,
                () -> AttributeChanges.none()
                        .with(QueueAttribute.MAX_MESSAGE_BYTES, 32_769)
                        .applyTo(QueueAttributes.DEFAULT, old));
        assertThat(AttributeChanges.none()
                        .with(QueueAttribute.POLLING_WAIT, 1)
                        .applyTo(QueueAttributes.DEFAULT, old)
                        .maxMessageBytes())
                .isEqualTo(65_536);
    }

    @Test
    void unsettingAllAttributesYieldsUnsetAttributes() {
        var changes = AttributeChanges.none();
        for (var attribute : QueueAttribute.values()) {
            changes = changes.without(attribute);
        }

        assertThat(changes.applyTo(QueueAttributes.DEFAULT, Limits.DEFAULT)).isEqualTo(QueueAttributes.UNSET);
        assertThat(Arrays.stream(QueueAttribute.values()).filter(QueueAttribute::isLimit))
                .containsExactly(
                        QueueAttribute.MAX_MESSAGES,
                        QueueAttribute.MAX_MESSAGE_BYTES,
                        QueueAttribute.RETENTION,
                        QueueAttribute.MAX_REQUESTS,
                        QueueAttribute.MAX_BYTES);
        assertRejected(
                CmqError.REWIND_OVER_RETENTION,
                () -> AttributeChanges.none()
                        .with(QueueAttribute.REWIND, QueueAttribute.RETENTION.max() + 1)
                        .applyTo(QueueAttributes.UNSET, Limits.DEFAULT));
    }

    private static void assertRejected(CmqError error, ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        CmqException.class, e -> assertThat(e.error()).isEqualTo(error));
    }
}
