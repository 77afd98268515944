/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.session;

import io.quorummq.core.artemis.connection.flow.IncomingFlowControl;
import io.quorummq.core.artemis.message.convert.ProtocolDelivery;
import io.quorummq.core.artemis.message.convert.RequestIdTranslator;
import io.quorummq.core.artemis.protocol.reconnect.ReconnectRegistry;
import io.quorummq.core.artemis.queue.EngineContext;
import io.quorummq.core.artemis.security.XaCompletion;
import io.quorummq.core.artemis.storage.commit.DeferredResponses;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.function.Predicate;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.MessageReference;
import org.apache.activemq.artemis.spi.core.protocol.RemotingConnection;
import org.apache.activemq.artemis.spi.core.protocol.SessionCallback;
import org.jspecify.annotations.Nullable;

/**
 * Everything that needs the classes of OpenWire. They depend on {@code javax.jms}, so the implementation is in its own
 * module. One instance serves all engines of a process.
 */
public interface OpenWireSupport {
    /** Is empty only if the engine runs without that module, as in its own tests. */
    Optional<OpenWireSupport> INSTALLED = ServiceLoader.load(
                    OpenWireSupport.class, OpenWireSupport.class.getClassLoader())
            .findFirst();

    /** Returns the first bytes that an engine sends to a client. */
    byte[] greeting();

    /** Adds the interceptors and plugins to an engine that has not started. */
    void install(
            ActiveMQServer server,
            EngineContext context,
            DeferredResponses responses,
            ReconnectRegistry reconnects,
            IncomingFlowControl flow);

    /** Returns the rules of a session, which may act for a client of another shard. */
    ProtocolRules rules(SessionNameResolver names, RemotingConnection connection);

    /** Returns the delivery to the consumers of a client's session. */
    ProtocolDelivery delivery(SessionCallback session, RequestIdTranslator ids, Predicate<MessageReference> isRewound);

    /** Returns the client whose command on an XA branch this thread is executing. Artemis looks up the branch without it. */
    Optional<XaCaller> xaCaller();

    /** Returns the client whose send this thread is executing, if it would not learn of a rejection. */
    Optional<RemotingConnection> unconfirmedSender();

    /**
     * A client that uses an XA branch.
     *
     * @param user the ID with which it has logged in, or else an ID that no credential has
     * @param completion how its command completes the branch, or null if it does not
     */
    record XaCaller(String user, @Nullable XaCompletion completion) {}
}
