/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.jms;

import java.net.URI;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.apache.qpid.jms.provider.Provider;

/**
 * The Qpid JMS connection factory behind {@link QuorumMqConnectionFactory}. It adds a {@link RecoveryTimeout} to each
 * connection, so that reconnecting after a failover cannot hang forever, a {@link DuplicateIdAssigner} and a {@link FailureReporter}.
 */
final class QpidFactory extends JmsConnectionFactory {
    private static final long serialVersionUID = 1L;

    private final boolean idempotentSends;

    QpidFactory(QuorumMqUri uri) {
        super(uri.toQpid());
        idempotentSends = uri.idempotentSends();
    }

    @Override
    protected Provider createProvider(URI uri) throws Exception {
        return new FailureReporter(
                new DuplicateIdAssigner(new RecoveryTimeout(super.createProvider(uri)), idempotentSends));
    }
}
