/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.engine;

import io.quorummq.core.artemis.queue.GateQueue;
import org.apache.activemq.artemis.core.server.MessageReference;

/** A broker fault that delivers a message to another consumer while it is still leased. */
final class SecondLease extends LeaseMisdeed {
    SecondLease(Order order, Scene scene) {
        super(order, scene);
    }

    @Override
    void commit(GateQueue queue, MessageReference ref) {
        Scene.putBack(queue, ref);
    }
}
