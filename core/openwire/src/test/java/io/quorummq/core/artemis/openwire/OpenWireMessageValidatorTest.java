/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.openwire;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.activemq.command.ActiveMQBytesMessage;
import org.apache.activemq.util.ByteSequence;
import org.junit.jupiter.api.Test;

final class OpenWireMessageValidatorTest {
    /** Artemis allocates a buffer of the size that the message reports. */
    @Test
    void largeBodyIsNotAllocatedTwice() {
        var message = new ActiveMQBytesMessage();
        message.setContent(new ByteSequence(new byte[1_000_000]));
        assertThat(message.getSize()).isGreaterThan(1_000_000);

        OpenWireMessageValidator.detachBody(message);

        assertThat(message.getSize()).isLessThan(10_000);
    }
}
