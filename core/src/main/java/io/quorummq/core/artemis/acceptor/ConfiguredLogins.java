/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.acceptor;

import io.quorummq.core.artemis.configuration.AcceptorProtocols;
import io.quorummq.core.artemis.gateway.login.AcceptorLogins;
import io.quorummq.core.artemis.login.JaasDomains;
import io.quorummq.core.artemis.message.decode.AmqpEncodingValidator;
import io.quorummq.core.artemis.protocol.session.OpenWireSupport;
import io.quorummq.core.artemis.security.AcceptorSecurity;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.activemq.artemis.api.core.TransportConfiguration;
import org.apache.qpid.proton.codec.ReadableBuffer;
import org.jspecify.annotations.Nullable;

/** Tells the gateway how the engine treats the logins of an acceptor in {@code broker.xml}. */
public final class ConfiguredLogins implements AcceptorLogins {
    private final TransportConfiguration acceptor;

    /** Read at once, because a starting engine adds its own choice to the options. */
    private final Optional<String> declaredMechanisms;

    public ConfiguredLogins(TransportConfiguration acceptor) {
        this.acceptor = acceptor;
        this.declaredMechanisms = option(AcceptorSecurity.SASL_MECHANISMS);
    }

    @Override
    public boolean serves(String protocol) {
        return AcceptorProtocols.serves(acceptor, protocol);
    }

    @Override
    public @Nullable String securityDomain() {
        return option(JaasDomains.ACCEPTOR_OPTION).orElse(null);
    }

    @Override
    public List<String> saslMechanisms(boolean needsPasswords) {
        var names = declaredMechanisms.orElseGet(() -> AcceptorSecurity.usualMechanisms(needsPasswords));
        return Stream.of(names.split(",", -1)).map(String::strip).toList();
    }

    @Override
    public void checkAmqpFrame(ReadableBuffer body) {
        AmqpEncodingValidator.checkFrame(body);
    }

    @Override
    public Optional<byte[]> openWireGreeting() {
        return OpenWireSupport.INSTALLED.map(OpenWireSupport::greeting);
    }

    private Optional<String> option(String name) {
        return Optional.ofNullable(acceptor.getCombinedParams().get(name)).map(Object::toString);
    }
}
