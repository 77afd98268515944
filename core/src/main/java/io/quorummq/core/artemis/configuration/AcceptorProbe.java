/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.configuration;

import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.util.ReferenceCountUtil;
import io.quorummq.core.artemis.tls.AcceptorTlsSource;
import java.util.Optional;
import org.apache.activemq.artemis.api.core.TransportConfiguration;
import org.apache.activemq.artemis.core.remoting.impl.netty.NettyAcceptorFactory;

/**
 * The result of creating an Artemis acceptor, which loads its key stores, without binding a port.
 *
 * @param failure the reason why the acceptor cannot be opened, or why it cannot begin a TLS handshake, such as an
 *     unknown protocol or cipher suite
 * @param defect the reason why TLS files that can be loaded do not work, such as a missing private key
 */
record AcceptorProbe(Optional<String> failure, Optional<String> defect) {
    private static final AcceptorProbe PASSED = new AcceptorProbe(Optional.empty(), Optional.empty());

    static AcceptorProbe of(TransportConfiguration configuration) {
        var source = new AcceptorTlsSource(configuration);
        var factory = configuration.getFactoryClassName();
        // This is the default for an acceptor that is defined only in broker.properties.
        if ("null".equals(factory)) {
            return failed(source, "factoryClassName is missing; allowed: " + NettyAcceptorFactory.class.getName());
        }
        if (!NettyAcceptorFactory.class.getName().equals(factory)) {
            return PASSED;
        }
        try {
            var material = source.load();
            var acceptor = material.context();
            if (acceptor.getSSLContextConfig() != null) {
                ReferenceCountUtil.release(acceptor.getSslHandler(UnpooledByteBufAllocator.DEFAULT, null, 0)
                        .engine());
            }
            return new AcceptorProbe(Optional.empty(), material.defect());
        } catch (Exception | LinkageError e) {
            return failed(
                    source, String.valueOf(e.getMessage()).lines().findFirst().orElse(""));
        }
    }

    private static AcceptorProbe failed(AcceptorTlsSource source, String reason) {
        return new AcceptorProbe(Optional.of(source.name() + ": " + reason), Optional.empty());
    }
}
