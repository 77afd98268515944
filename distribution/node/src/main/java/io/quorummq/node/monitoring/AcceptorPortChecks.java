/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node.monitoring;

import io.quorummq.config.Port;
import io.quorummq.core.ConfigurationException;
import io.quorummq.core.artemis.configuration.BrokerConfiguration;
import io.quorummq.core.artemis.configuration.BrokerConfiguration.Acceptor;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks the ports of the acceptors. The gateway opens them only when it has a leader and then keeps retrying, so a port
 * that is in use at startup is detected here and stops the node.
 */
public final class AcceptorPortChecks {
    private static final Logger LOG = LoggerFactory.getLogger(AcceptorPortChecks.class);

    private AcceptorPortChecks() {}

    public static void requireFree(BrokerConfiguration configuration) {
        for (var acceptor : configuration.acceptors()) {
            bindFailure(acceptor).ifPresent(words -> {
                throw new ConfigurationException(words + "; change the port with "
                        + (configuration.isPlainArtemis() ? "--port-offset" : portOptionHint(acceptor)));
            });
        }
    }

    /**
     * Returns the reason why the acceptor's port cannot be opened now, if any. The probe binds the port without
     * listening on it. Otherwise a client that tries several nodes could connect to the probe, be disconnected, and then
     * wait for its call to time out.
     */
    static Optional<String> bindFailure(Acceptor acceptor) {
        return bindFailure("acceptor '" + acceptor.name() + "'", acceptor.host(), acceptor.port());
    }

    /** Works like {@link #bindFailure(Acceptor)} for any user of a port. */
    public static Optional<String> bindFailure(String user, String host, int port) {
        try (var probe = new Socket()) {
            probe.setReuseAddress(true);
            probe.bind(new InetSocketAddress(host, port));
            return Optional.empty();
        } catch (IOException | IllegalArgumentException e) {
            return Optional.of(user + ": cannot listen on " + host + ":" + port + ": " + e.getMessage());
        }
    }

    /**
     * Logs a warning for non-loopback acceptors without TLS. The secret that signs CMQ requests is also the password on
     * these acceptors, and Core and SASL PLAIN clients send it in plaintext.
     */
    public static void warnAboutPlaintextAcceptors(List<Acceptor> acceptors) {
        var open = acceptors.stream()
                .filter(acceptor -> !acceptor.isTls() && !isLoopback(acceptor.host()))
                .map(acceptor -> acceptor.name() + " at " + acceptor.host() + ":" + acceptor.port())
                .toList();
        if (!open.isEmpty()) {
            LOG.warn(
                    "Passwords are sent over the network in plaintext: TLS is not enabled on acceptor {}",
                    String.join(", ", open));
        }
    }

    private static boolean isLoopback(String host) {
        try {
            return InetAddress.getByName(host).isLoopbackAddress();
        } catch (UnknownHostException cannotBeTold) {
            return false;
        }
    }

    private static String portOptionHint(Acceptor acceptor) {
        return switch (acceptor.name()) {
            case "core" -> Port.CORE.option() + " or --port-offset";
            case "amqp" -> Port.AMQP.option() + " or --port-offset";
            default -> "the acceptor's URL in broker.xml";
        };
    }
}
