/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.amqp;

import io.quorummq.core.reflect.Proxies;
import java.util.ArrayList;
import java.util.List;
import org.apache.qpid.proton.amqp.messaging.Received;
import org.apache.qpid.proton.amqp.messaging.Rejected;
import org.apache.qpid.proton.amqp.messaging.Source;
import org.apache.qpid.proton.amqp.transport.DeliveryState;
import org.apache.qpid.proton.engine.Delivery;
import org.apache.qpid.proton.engine.Sender;

/** Gives a delivery that ends without an outcome the {@code default-outcome} of its source (AMQP 1.0, 3.5.3). */
final class DefaultOutcome {
    private DefaultOutcome() {}

    /** Returns the delivery as Artemis is to see it, which is the same one unless it was settled without an outcome. */
    static Delivery applyIfSettled(Delivery delivery) {
        return lacksOutcome(delivery)
                        && delivery.remotelySettled()
                        && delivery.getLink().getRemoteSource() instanceof Source source
                        && source.getDefaultOutcome() instanceof DeliveryState outcome
                ? settledWith(delivery, outcome)
                : delivery;
    }

    /**
     * Returns the deliveries that the destruction of the source rejects. Closing the consumer releases the others,
     * even with {@code accepted}, because the client may never have seen a message that has crossed its request to close.
     */
    static List<Delivery> applyToUnsettled(Sender link) {
        var settled = new ArrayList<Delivery>();
        if (link.getRemoteSource() instanceof Source source && source.getDefaultOutcome() instanceof Rejected outcome) {
            for (var delivery = link.head(); delivery != null; delivery = delivery.next()) {
                var isSent = !delivery.isBuffered() && !delivery.equals(link.current());
                if (isSent && lacksOutcome(delivery)) {
                    settled.add(settledWith(delivery, outcome));
                }
            }
        }
        return settled;
    }

    private static boolean lacksOutcome(Delivery delivery) {
        var state = delivery.getRemoteState();
        return (state == null || state instanceof Received) && !delivery.isSettled();
    }

    /** Proton offers no way to set the remote state, and Artemis takes the outcome only from there. */
    static Delivery settledWith(Delivery delivery, DeliveryState outcome) {
        return Proxies.of(Delivery.class, (proxy, method, arguments) -> switch (method.getName()) {
            case "getRemoteState" -> outcome;
            case "remotelySettled" -> true;
            default -> method.invoke(delivery, arguments);
        });
    }
}
