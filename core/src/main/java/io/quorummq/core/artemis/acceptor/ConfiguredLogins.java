/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.acceptor;

import io.quorummq.core.artemis.gateway.login.AcceptorLogins;
import io.quorummq.core.artemis.configuration.AcceptorProtocols;
import io.quorummq.core.artemis.login.JaasDomains;
import io.quorummq.core.artemis.security.AcceptorSecurity;
import io.quorummq.core.artemis.message.decode.AmqpEncodingValidator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.activemq.artemis.api.core.TransportConfiguration;
import org.apache.qpid.proton.codec.ReadableBuffer;
import org.jspecify.annotations.Nullable;
import java.io.DataOutput;
import io.netty.buffer.Unpooled;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.ByteBufOutputStream;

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
        return Greeting.BYTES;
    }

    private Optional<String> option(String name) {
        return Optional.ofNullable(acceptor.getCombinedParams().get(name)).map(Object::toString);
    }

    private static final class Greeting {
    static final Optional<byte[]> BYTES = greeting();

    /** Uses reflection, because this module does not depend on the OpenWire classes. */
    private static Optional<byte[]> greeting() {
        try {
            var factoryType = Class.forName("org.apache.activemq.openwire.OpenWireFormatFactory");
            var factory = factoryType.getConstructor().newInstance();
            // This is the only option that the engine changes.
            factoryType.getMethod("setCacheEnabled", boolean.class).invoke(factory, false);
            var format = factoryType.getMethod("createWireFormat").invoke(factory);
            var info = format.getClass().getMethod("getPreferedWireFormatInfo").invoke(format);
            var bytes = Unpooled.buffer();
            format.getClass()
                    .getMethod("marshal", Object.class, DataOutput.class)
                    .invoke(format, info, new ByteBufOutputStream(bytes));
            return Optional.of(ByteBufUtil.getBytes(bytes));
        } catch (ClassNotFoundException e) {
            return Optional.empty();
        } catch (ReflectiveOperationException e) {
            throw new LinkageError("cannot create the OpenWire greeting", e);
        }
    }
}}
