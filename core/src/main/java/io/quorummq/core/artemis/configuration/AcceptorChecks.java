/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.configuration;

import io.quorummq.core.ConfigurationException;
import java.util.Map;
import org.apache.activemq.artemis.api.core.TransportConfiguration;
import org.apache.activemq.artemis.core.remoting.impl.netty.TransportConstants;
import org.apache.activemq.artemis.core.remoting.server.RemotingService;

/**
 * Turns acceptor misconfiguration into an error. Artemis itself would only log a warning and start without the
 * acceptor.
 */
public final class AcceptorChecks {
    private final BrokerConfiguration configuration;

    public AcceptorChecks(BrokerConfiguration configuration) {
        this.configuration = configuration;
    }

    /** Checks for unavailable protocols and unreadable key stores. Called before any acceptor is opened. */
    public void requireUsable() {
        var protocols = AcceptorProtocols.ofThisInstallation().known();
        for (var acceptor : configuration.artemis().getAcceptorConfigurations()) {
            var params = acceptor.getCombinedParams();
            for (var protocol : AcceptorProtocols.listedProtocols(acceptor)) {
                if (!protocols.contains(protocol)) {
                    throw acceptorError(
                            acceptor, "protocol " + protocol + " is not available; available protocols: " + protocols);
                }
            }
            if (Boolean.parseBoolean(text(params, TransportConstants.SSL_ENABLED_PROP_NAME))) {
                for (var key : KeyStorePathResolver.KEYS) {
                    var store = text(params, key);
                    if (KeyStorePathResolver.isMissing(store)) {
                        throw acceptorError(
                                acceptor, "key store " + store + " (" + key + ") does not exist or is not readable");
                    }
                }
            }
        }
    }

    /** Checks that every acceptor is open that waits for neither an operator nor a lock. Called after the start. */
    public void requireOpen(RemotingService remoting) {
        for (var acceptor : configuration.artemis().getAcceptorConfigurations()) {
            var opened = remoting.getAcceptor(acceptor.getName());
            if (opened == null
                    || (opened.isAutoStart() && acceptor.getLockCoordinator() == null && !opened.isStarted())) {
                throw AcceptorProbe.of(acceptor)
                        .failure()
                        .map(ConfigurationException::new)
                        .orElseGet(() -> acceptorError(acceptor, "failed to start; see the log for the cause"));
            }
        }
    }

    private static String text(Map<String, Object> params, String key) {
        var value = params.get(key);
        return value == null ? "" : value.toString().strip();
    }

    private ConfigurationException acceptorError(TransportConfiguration acceptor, String reason) {
        return new ConfigurationException("acceptor '" + acceptor.getName() + "': " + reason);
    }
}
