/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.security;

import io.quorummq.core.credential.Credentials;
import java.lang.reflect.Proxy;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import javax.security.auth.Subject;
import org.apache.activemq.artemis.api.core.RoutingType;
import org.apache.activemq.artemis.core.config.impl.ConfigurationImpl;
import org.apache.activemq.artemis.core.remoting.impl.netty.NettyAcceptor;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.impl.ActiveMQServerImpl;
import org.apache.activemq.artemis.core.settings.impl.AddressSettings;
import org.apache.activemq.artemis.spi.core.protocol.RemotingConnection;

/** A plain in-memory Artemis broker on a free port that authenticates against the given credentials. */
final class SecuredBroker {
    /** The ids of in-VM acceptors are global, and test classes run in parallel. Other tests use small ids. */
    private static final AtomicInteger IN_VM_IDS = new AtomicInteger(1000);

    private final ActiveMQServerImpl server;
    private final CredentialSecurityManager securityManager;
    private final Credentials credentials;

    private SecuredBroker(
            ActiveMQServerImpl server, CredentialSecurityManager securityManager, Credentials credentials) {
        this.server = server;
        this.credentials = credentials;
        this.securityManager = securityManager;
    }

    static SecuredBroker start(Credentials credentials) throws Exception {
        var configuration = new ConfigurationImpl()
                .setPersistenceEnabled(false)
                .setJMXManagementEnabled(false)
                .addAcceptorConfiguration("all", "tcp://127.0.0.1:0?protocols=CORE,AMQP,STOMP,MQTT")
                .addAcceptorConfiguration("in-vm", "vm://" + IN_VM_IDS.incrementAndGet())
                .addAddressSetting(
                        "#",
                        new AddressSettings()
                                .setDefaultAddressRoutingType(RoutingType.ANYCAST)
                                .setDefaultQueueRoutingType(RoutingType.ANYCAST));
        new AcceptorSecurity(new SecureRandom()).applyTo(configuration, credentials.haveHashes());
        var held = new AtomicReference<ActiveMQServerImpl>();
        var securityManager = new CredentialSecurityManager(
                credentials,
                new AuthorizationPolicy(configuration, 0, held::get),
                InstantSource.system(),
                new SecureRandom());
        var server = new ActiveMQServerImpl(configuration, securityManager);
        held.set(server);
        server.start();
        return new SecuredBroker(server, securityManager, credentials);
    }

    int port() {
        return ((NettyAcceptor) server.getRemotingService().getAcceptor("all")).getActualPort();
    }

    String inVmUrl() {
        var options = server.getRemotingService().getAcceptor("in-vm").getConfiguration();
        return "vm://" + options.get("serverId");
    }

    RevokedConnectionCloser connections() {
        return new RevokedConnectionCloser(server, credentials);
    }

    /** Returns a closer that runs the action before it looks at the sessions. */
    RevokedConnectionCloser connections(Callable<?> beforeSessions) {
        var observed = Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {ActiveMQServer.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("getSessions")) {
                        beforeSessions.call();
                    }
                    return method.invoke(server, arguments);
                });
        return new RevokedConnectionCloser((ActiveMQServer) observed, credentials);
    }

    Set<Subject> subjects() {
        return server.getRemotingService().getConnections().stream()
                .map(RemotingConnection::getSubject)
                .collect(Collectors.toSet());
    }

    CredentialSecurityManager securityManager() {
        return securityManager;
    }

    void stop() throws Exception {
        server.stop();
    }
}
