/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.jms;

import java.util.Objects;
import org.apache.qpid.jms.meta.JmsConnectionInfo;
import org.apache.qpid.jms.provider.Provider;
import org.apache.qpid.jms.provider.ProviderException;
import org.apache.qpid.jms.provider.ProviderWrapper;
import org.jspecify.annotations.Nullable;

/**
 * Bounds the wait for each answer while a lost connection is set up again. Qpid JMS begins a session's transaction anew then, and
 * waits for ever if that node is lost too. Its own {@code jms.requestTimeout} would also fail calls that only wait for the next leader.
 */
final class RecoveryTimeout extends ProviderWrapper<Provider> {
    private volatile @Nullable JmsConnectionInfo connection;

    RecoveryTimeout(Provider failover) {
        super(failover);
    }

    @Override
    public void connect(JmsConnectionInfo info) throws ProviderException {
        connection = info;
        super.connect(info);
    }

    @Override
    public void onConnectionRecovery(Provider node) throws Exception {
        var info = Objects.requireNonNull(connection);
        var usual = info.getRequestTimeout();
        info.setRequestTimeout(usual == JmsConnectionInfo.INFINITE ? info.getConnectTimeout() : usual);
        try {
            super.onConnectionRecovery(node);
        } finally {
            info.setRequestTimeout(usual);
        }
    }
}
