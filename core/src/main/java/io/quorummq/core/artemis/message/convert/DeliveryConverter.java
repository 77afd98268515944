/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.convert;

import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.core.server.ServerConsumer;

/** Converts a stored message for the consumers of one protocol. */
@FunctionalInterface
interface DeliveryConverter {
    /**
     * Returns the message to deliver, which is the stored message itself if no conversion is needed. Never modifies the
     * stored message.
     *
     * @throws Exception if the message cannot be converted
     */
    Message of(Message stored, ServerConsumer consumer) throws Exception;
}
