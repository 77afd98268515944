/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.convert;

import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.ServerConsumer;

/**
 * Removes a message from a consumer for which it cannot be converted, so that the consumer can receive the following
 * messages.
 */
@FunctionalInterface
public interface UnconvertibleMessageHandler {
    void handleUnconvertible(ServerConsumer consumer, MessageReference ref, Throwable reason);
}
