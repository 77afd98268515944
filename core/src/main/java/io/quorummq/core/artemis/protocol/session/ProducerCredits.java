/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.session;

import io.quorummq.core.thread.BackgroundTasks;
import io.quorummq.core.thread.FutureExecutor;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.server.ActiveMQServer;

/** Delays the producer credits of a core client that is exceeding a rate limit. */
record ProducerCredits(ActiveMQServer server, TenantSession session, ClientAdmission admission) {
    /** Returns whether the request may be granted now. Otherwise, it is repeated after a pause. */
    boolean admits(SimpleString address, int credits) {
        var pause = admission.ratesAt(session.removePrefix(address)).pause();
        if (!pause.isZero() && !session.isClosed()) {
            BackgroundTasks.after(
                    server.getScheduledPool(),
                    pause,
                    () -> BackgroundTasks.logFailure(
                            new FutureExecutor(session.getSessionExecutor()).call(() -> {
                                session.requestProducerCredits(address, credits);
                                return credits;
                            }),
                            "granting producer credit for address " + address));
        }
        return pause.isZero();
    }
}
