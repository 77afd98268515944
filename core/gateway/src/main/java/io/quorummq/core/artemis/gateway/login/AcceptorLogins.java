/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.gateway.login;

import java.util.List;
import java.util.Optional;
import org.apache.qpid.proton.codec.ReadableBuffer;
import org.jspecify.annotations.Nullable;

/** What the gateway must know about the engines of one acceptor in order to find a client's login. No engine need be running. */
public interface AcceptorLogins {
    /** Returns whether the acceptor serves a protocol, by its name in {@code broker.xml}. */
    boolean serves(String protocol);

    /** Returns the JAAS domain for the external logins of this acceptor, or null if it uses the usual one. */
    @Nullable
    String securityDomain();

    /**
     * Returns the mechanisms that AMQP clients are offered now.
     *
     * @param needsPasswords whether some logins can be verified only with the password itself
     */
    List<String> saslMechanisms(boolean needsPasswords);

    /** Throws an {@link IllegalArgumentException} if the body of an AMQP frame is unsafe to decode. */
    void checkAmqpFrame(ReadableBuffer body);

    /** Returns the first bytes that an engine sends to an OpenWire client, or an empty result if OpenWire is not installed. */
    Optional<byte[]> openWireGreeting();
}
