/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.security;

import io.quorummq.core.credential.CredentialException;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.apache.activemq.artemis.api.config.ActiveMQDefaultConfiguration;
import org.apache.activemq.artemis.core.config.Configuration;
import org.apache.activemq.artemis.core.remoting.impl.netty.NettyAcceptorFactory;
import org.apache.activemq.artemis.core.remoting.impl.netty.TransportConstants;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Enforces the Artemis configuration settings without which {@link CredentialSecurityManager} could be bypassed. */
public final class AcceptorSecurity {
    /** The acceptor option that lists the mechanisms, separated by commas. */
    public static final String SASL_MECHANISMS = "saslMechanisms";

    private static final Logger LOG = LoggerFactory.getLogger(AcceptorSecurity.class);
    private static final String PLAIN = "PLAIN";
    private static final String SCRAM_AND_PLAIN = "SCRAM-SHA-256,PLAIN";

    /**
     * With this option, Artemis limits all core frames to 128 KB, which a client with a larger
     * {@code minLargeMessageSize} exceeds, and sends a placeholder topology that clients before 2.57 try to connect to.
     * QuorumMQ limits the input before a login itself, and its topology holds no addresses.
     */
    private static final String CORE_CONNECTION_SECURITY = "coreConnectionSecurityEnabled";

    private static final int OPENWIRE_BYTES_MAX = Integer.MAX_VALUE - Integer.BYTES;

    /** Replaces limits of Artemis that reject valid clients. */
    private static final Map<String, Integer> PROTOCOL_LIMITS = Map.ofEntries(
            // The default of 4 KB for frames before the login is too small for many tokens.
            Map.entry("initialRemoteMaxFrameSize", 16 << 10),
            // The default of 65,535 is reached by a message of 32 MB in frames of the smallest size.
            Map.entry("maxTransfersPerDelivery", 1 << 20),
            // QuorumMQ limits these itself, by the size of the heap and before a login.
            Map.entry("openwireInitialMaxFrameSize", OPENWIRE_BYTES_MAX),
            Map.entry("openwireMaxFrameSize", OPENWIRE_BYTES_MAX),
            Map.entry("openwireMaxInflatedMessageDataSize", OPENWIRE_BYTES_MAX),
            Map.entry("stompInitialMaxFrameSize", TransportConstants.MAX_CONFIGURABLE_STOMP_FRAME_SIZE),
            Map.entry("stompMaxFrameSize", TransportConstants.MAX_CONFIGURABLE_STOMP_FRAME_SIZE));

    private static final int PASSWORD_BYTES = 32;

    private final SecureRandom random;

    /** Creates an instance that uses the random source to generate the password of Artemis' cluster user. */
    public AcceptorSecurity(SecureRandom random) {
        this.random = random;
    }

    /**
     * Completes the configuration, which must not be in use yet. Every network acceptor that does not set
     * {@code saslMechanisms} itself offers SCRAM-SHA-256 and PLAIN to AMQP clients, or only PLAIN if SCRAM would fail.
     * Artemis' cluster user gets a random password unless the operator has set one. Artemis' authentication and
     * authorization caches are disabled.
     *
     * @param areHashed whether some passwords are stored only as hashes; this rules out SCRAM, which Qpid JMS
     *     chooses whenever it is offered
     * @throws CredentialException if the configuration disables security
     */
    public void applyTo(Configuration configuration, boolean areHashed) {
        if (!configuration.isSecurityEnabled()) {
            throw new CredentialException(
                    "security-enabled is false, but every connection must authenticate. Remove the"
                            + " setting from broker.xml");
        }
        // The cache treats a missing password as an empty one, so anyone could use an empty password to impersonate a
        // user who authenticated with SCRAM. It would also keep removed credentials valid.
        configuration.setAuthenticationCacheSize(0);
        // This cache is keyed by user name and would ignore changes to the user's roles.
        configuration.setAuthorizationCacheSize(0);
        if (ActiveMQDefaultConfiguration.getDefaultClusterPassword().equals(configuration.getClusterPassword())) {
            configuration.setClusterPassword(randomPassword());
        }
        var usual = usualMechanisms(areHashed);
        var others = new ArrayList<String>();
        for (var acceptor : configuration.getAcceptorConfigurations()) {
            acceptor.getParams().remove(CORE_CONNECTION_SECURITY);
            acceptor.getExtraParams().put(CORE_CONNECTION_SECURITY, "false");
            if (NettyAcceptorFactory.class.getName().equals(acceptor.getFactoryClassName())) {
                PROTOCOL_LIMITS.forEach((name, limit) -> {
                    if (!acceptor.getCombinedParams().containsKey(name)) {
                        var options = TransportConstants.ALLOWABLE_ACCEPTOR_KEYS.contains(name)
                                ? acceptor.getParams()
                                : acceptor.getExtraParams();
                        options.put(name, limit.toString());
                    }
                });
                if (!acceptor.getParams().containsKey(SASL_MECHANISMS)) {
                    acceptor.getExtraParams().putIfAbsent(SASL_MECHANISMS, usual);
                } else if (!usual.equals(acceptor.getParams().get(SASL_MECHANISMS))) {
                    others.add(acceptor.getName());
                }
            }
        }
        if (areHashed) {
            warnAboutHashedPasswords(others);
        }
    }

    /** Returns the value of {@link #SASL_MECHANISMS} for an acceptor that does not set it. */
    public static String usualMechanisms(boolean needsPasswords) {
        return needsPasswords ? PLAIN : SCRAM_AND_PLAIN;
    }

    private static void warnAboutHashedPasswords(List<String> others) {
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
