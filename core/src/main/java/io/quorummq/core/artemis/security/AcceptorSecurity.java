/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.security;

import io.quorummq.core.credential.CredentialException;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.apache.activemq.artemis.api.config.ActiveMQDefaultConfiguration;
import org.apache.activemq.artemis.core.config.Configuration;
import org.apache.activemq.artemis.core.remoting.impl.netty.NettyAcceptorFactory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The settings of an Artemis configuration without which {@link CredentialSecurityManager} could be bypassed. */
public final class AcceptorSecurity {
    private static final String SASL_MECHANISMS = "saslMechanisms";
    private static final Logger LOG = LoggerFactory.getLogger(AcceptorSecurity.class);
    private static final String PLAIN = "PLAIN";
    private static final String SCRAM_AND_PLAIN = "SCRAM-SHA-256,PLAIN";
    private static final int PASSWORD_BYTES = 32;

    private final SecureRandom random;

    /** The random numbers make the password of Artemis' own cluster user. */
    public AcceptorSecurity(SecureRandom random) {
        this.random = random;
    }

    /**
     * Completes the configuration, which must not be in use yet: every network acceptor offers SCRAM-SHA-256 and PLAIN
     * to AMQP clients, or PLAIN alone where SCRAM would fail, unless it names its {@code saslMechanisms} itself; Artemis' cluster user gets a random password,
     * unless the operator gave it one; and Artemis caches neither logins nor permissions.
     *
     * @param areHashed whether there are passwords of which only a hash is known; Qpid JMS takes SCRAM where it is offered
     * @throws CredentialException if the configuration switches security off
     */
    public void applyTo(Configuration configuration, boolean areHashed) {
        if (!configuration.isSecurityEnabled()) {
            throw new CredentialException(
                    "security-enabled is false, but every connection must authenticate. Remove the"
                            + " setting from broker.xml");
        }
        // The cache takes a missing password for an empty one: whom SCRAM let in without a password could then be
        // impersonated by anyone with an empty one. It would also keep removed credentials valid.
        configuration.setAuthenticationCacheSize(0);
        // by the user's name, whatever became of the roles
        configuration.setAuthorizationCacheSize(0);
        if (ActiveMQDefaultConfiguration.getDefaultClusterPassword().equals(configuration.getClusterPassword())) {
            configuration.setClusterPassword(randomPassword());
        }
        var usual = areHashed ? PLAIN : SCRAM_AND_PLAIN;
        var others = new ArrayList<String>();
        for (var acceptor : configuration.getAcceptorConfigurations()) {
            if (NettyAcceptorFactory.class.getName().equals(acceptor.getFactoryClassName())) {
                if (!acceptor.getParams().containsKey(SASL_MECHANISMS)) {
                    acceptor.getExtraParams().putIfAbsent(SASL_MECHANISMS, usual);
                } else if (!usual.equals(acceptor.getParams().get(SASL_MECHANISMS))) {
                    others.add(acceptor.getName());
                }
            }
        }
        if (areHashed) {
            tellOfHashes(others);
        }
    }

    private static void tellOfHashes(List<String> others) {
        LOG.warn(
                "Some passwords are stored only as hashes, which cannot be used to verify CMQ request"
                        + " signatures or for SCRAM. AMQP clients are offered only PLAIN{}. Give these users new"
                        + " keys with 'quorummq credential set ID --new-key'",
                others.isEmpty()
                        ? ""
                        : ", except on the acceptors that set saslMechanisms in broker.xml ("
                                + String.join(", ", others) + ")");
    }

    private String randomPassword() {
        var bytes = new byte[PASSWORD_BYTES];
        random.nextBytes(bytes);
        return HexFormat.of().formatHex(bytes);
    }
}
