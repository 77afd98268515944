/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.jms;

import java.util.Objects;
import org.apache.qpid.jms.meta.JmsConnectionInfo;
import org.apache.qpid.jms.provider.Provider;
import org.apache.qpid.jms.provider.ProviderException;
import org.apache.qpid.jms.provider.ProviderWrapper;
import org.jspecify.annotations.Nullable;

/**
 * Limits the wait for each response while a lost connection is being recovered. During recovery, Qpid JMS restarts each
 * session's transaction and waits forever if the new node is lost as well. Qpid's own {@code jms.requestTimeout} is not
 * suitable, because it would also fail calls that are merely waiting for the next leader.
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
