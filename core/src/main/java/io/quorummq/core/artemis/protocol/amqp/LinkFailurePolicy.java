/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.amqp;

import io.quorummq.core.artemis.message.convert.FailureReport;
import io.quorummq.core.message.DeliveryFailure.Kind;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.apache.activemq.artemis.protocol.amqp.proton.ProtonServerSenderContext;
import org.apache.qpid.proton.amqp.messaging.Modified;
import org.apache.qpid.proton.amqp.messaging.Released;
import org.apache.qpid.proton.amqp.messaging.Source;
import org.apache.qpid.proton.amqp.transport.ErrorCondition;
import org.apache.qpid.proton.engine.Endpoint;
import org.apache.qpid.proton.engine.EndpointState;
import org.apache.qpid.proton.engine.Sender;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether the end of an AMQP consumer's link counts as a failed delivery. Artemis closes the consumer in the
 * same way regardless of why the link ended.
 */
public final class LinkFailurePolicy {
    private LinkFailurePolicy() {}

    /** Returns how the link has failed, if the client may have been processing its first unsettled message. */
    public static Optional<FailureReport> failureOf(ProtonServerSenderContext context) {
        var link = context.getSender();
        if (releasesByDefault(link) || (context instanceof DrainingSender sender && sender.isInTransaction())) {
            return Optional.empty();
        }
        var endpoints =
                List.<Endpoint>of(link, link.getSession(), link.getSession().getConnection());
        if (endpoints.stream().allMatch(end -> end.getRemoteState() == EndpointState.ACTIVE)) {
            return Optional.of(new FailureReport(Kind.CONNECTION_LOST, null));
        }
        return endpoints.stream()
                .map(end -> textOf(end.getRemoteCondition()))
                .filter(Objects::nonNull)
                .findFirst()
                .map(error -> new FailureReport(Kind.CLOSED, error));
    }

    /** Returns the text of a client's error, or null if there is none. */
    static @Nullable String textOf(@Nullable ErrorCondition error) {
        return error == null || error.getCondition() == null
                ? null
                : Objects.requireNonNullElse(
                        error.getDescription(), error.getCondition().toString());
    }

    /** Returns whether the link's default outcome (AMQP 1.0, 3.5.3) says that unsettled messages have not failed. */
    private static boolean releasesByDefault(Sender link) {
        var outcome = link.getRemoteSource() instanceof Source source ? source.getDefaultOutcome() : null;
        return outcome instanceof Released
                || (outcome instanceof Modified modified && !Boolean.TRUE.equals(modified.getDeliveryFailed()));
    }
}
