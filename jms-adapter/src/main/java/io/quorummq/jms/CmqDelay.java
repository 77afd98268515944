/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.jms;

import jakarta.jms.JMSException;
import jakarta.jms.JMSProducer;
import jakarta.jms.MessageProducer;

/**
 * Provides CMQ's {@code delaySeconds} to JMS applications. A message that is sent with a delay stays invisible to
 * consumers of all protocols for that long.
 */
public record CmqDelay(int seconds) {
    /**
     * The maximum delay, one year. A broker allows this unless it is configured with a lower limit. CMQ itself allowed
     * one hour, and later seventy days.
     */
    public static final int SECONDS_MAX = 31_536_000;

    private static final long MILLIS_PER_SECOND = 1_000;

    /** Throws {@link IllegalArgumentException} if the delay is negative or exceeds the maximum. */
    public CmqDelay {
        if (seconds < 0 || seconds > SECONDS_MAX) {
            throw new IllegalArgumentException("delaySeconds=" + seconds + " must be between 0 and " + SECONDS_MAX);
        }
    }

    /** Applies the delay to all messages that the producer sends from now on. A delay of 0 turns delaying off. */
    public void applyTo(MessageProducer producer) throws JMSException {
        producer.setDeliveryDelay(seconds * MILLIS_PER_SECOND);
    }

    /** Does the same as {@link #applyTo(MessageProducer)} for the simplified JMS API. */
    public JMSProducer applyTo(JMSProducer producer) {
        return producer.setDeliveryDelay(seconds * MILLIS_PER_SECOND);
    }
}
