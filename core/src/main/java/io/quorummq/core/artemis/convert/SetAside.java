/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.convert;

import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.core.server.ServerConsumer;

/** Takes a message from a consumer that cannot be shown it, so that it gets those behind it. */
@FunctionalInterface
public interface SetAside {
    void setAside(ServerConsumer consumer, MessageReference ref, Throwable reason);
}
