/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.amqp;

import java.util.EnumSet;
import org.apache.activemq.artemis.protocol.amqp.proton.AMQPConnectionContext;
import org.apache.activemq.artemis.protocol.amqp.proton.handler.EventHandler;
import org.apache.activemq.artemis.protocol.amqp.proton.transaction.ProtonTransactionHandler;
import org.apache.qpid.proton.engine.EndpointState;
import org.apache.qpid.proton.engine.Link;
import org.apache.qpid.proton.engine.Session;

/**
 * Installs a {@link CoordinatorLinkHandler} on each AMQP transaction coordinator link, and closes it when the client
 * ends its session without closing the links.
 */
final class CoordinatorInstaller implements EventHandler {
    private static final EnumSet<EndpointState> ANY = EnumSet.allOf(EndpointState.class);

    private final AMQPConnectionContext connection;

    CoordinatorInstaller(AMQPConnectionContext connection) {
        this.connection = connection;
    }

    @Override
    public void onRemoteOpen(Link link) throws Exception {
        if (link.getContext() instanceof ProtonTransactionHandler handler) {
            var session = connection.getSessionExtension(link.getSession()).getSessionSPI();
            link.setContext(new CoordinatorLinkHandler(handler, session));
        }
    }

    @Override
    public void onRemoteClose(Session session) {
        for (var link = session.getConnection().linkHead(ANY, ANY); link != null; link = link.next(ANY, ANY)) {
            if (link.getSession().equals(session) && link.getContext() instanceof CoordinatorLinkHandler coordinator) {
                coordinator.close(true);
            }
        }
    }
}
