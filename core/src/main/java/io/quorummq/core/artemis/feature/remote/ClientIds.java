/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.remote;

import io.quorummq.core.Accounts;
import io.quorummq.core.artemis.security.CredentialSecurityManager;
import io.quorummq.core.thread.BackgroundTasks;
import io.quorummq.core.thread.Futures;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.activemq.artemis.api.core.client.ClientSession;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.ServerSession;
import org.apache.activemq.artemis.protocol.amqp.broker.ActiveMQProtonRemotingConnection;
import org.apache.activemq.artemis.spi.core.protocol.RemotingConnection;
import org.apache.qpid.proton.engine.EndpointState;

/**
 * Keeps JMS client IDs unique across shards. A connection first takes its ID on its own shard and then asks the others, so two
 * that race cannot both keep it. As on one shard, each protocol has its own IDs.
 */
final class ClientIds {
    /** Qpid JMS and ActiveMQ Classic generate an ID with this prefix for every connection that has none. */
    private static final String GENERATED = "ID:";

    private static final Duration RESPONSE_MAX = Duration.ofMillis(750);
    private static final Duration RETRY_PERIOD = Duration.ofSeconds(1);

    private ClientIds() {}

    /**
     * A shard that does not respond counts as having no connections, because a failover would close them. If it responds
     * later and has the ID, the connection is closed then.
     */
    static CompletableFuture<Boolean> findElsewhere(RemoteClient client, String id) {
        var context = client.context();
        if (client.tenant().nameOf(id).startsWith(GENERATED)) {
            return CompletableFuture.completedFuture(false);
        }
        var question = List.of(client.connection().getProtocolName(), id, Accounts.idOf(client.account()));
        var links = client.shared().links();
        var answers = new ArrayList<CompletableFuture<Boolean>>();
        var promptAnswers = new ArrayList<CompletableFuture<Boolean>>();
        for (var shard : client.visibleShards()) {
            if (shard != context.shard()) {
                var answer = new CompletableFuture<Boolean>();
                ask(client, shard, question, answer);
                answers.add(answer);
                promptAnswers.add(links.withUnlessStalled(shard, owner -> answer)
                        .exceptionally(late -> false)
                        .completeOnTimeout(false, RESPONSE_MAX.toMillis(), TimeUnit.MILLISECONDS));
            }
        }
        var isRejected = Futures.allOf(promptAnswers).thenApply(all -> all.contains(true));
        for (var answer : answers) {
            BackgroundTasks.logFailure(
                    answer.thenAcceptBoth(isRejected, (isTaken, wasRejected) -> {
                        if (isTaken && !wasRejected) {
                            client.disconnect("its client ID " + id + " is in use on another shard");
                        }
                    }),
                    "checking a client ID");
        }
        return isRejected;
    }

    /** Repeats the question for as long as the client is connected, because an unreachable shard may still serve its own. */
    private static void ask(RemoteClient client, int shard, List<String> question, CompletableFuture<Boolean> answer) {
        var response =
                client.shared().links().with(shard, owner -> owner.query(Frame.Operation.FIND_CLIENT_ID, question));
        BackgroundTasks.whenDone(response, (holders, unavailable) -> {
            if (unavailable == null) {
                answer.complete(!holders.isEmpty());
            } else if (client.isClosed()) {
                answer.complete(false);
            } else {
                client.context().after(RETRY_PERIOD, () -> ask(client, shard, question, answer));
            }
        });
    }

    /** Returns the ID if a connection has it. One of the asking user does not count, because that login has moved away. */
    static List<String> answer(ActiveMQServer server, List<String> question) {
        var id = question.get(1);
        var holders = question.get(0).equals("CORE")
                ? Stream.ofNullable(server.lookupSession(ClientSession.JMS_SESSION_CLIENT_ID_PROPERTY, id))
                        .map(ServerSession::getRemotingConnection)
                : server.getRemotingService().getConnections().stream()
                        .filter(connection -> connection.getProtocolName().equals(question.get(0))
                                && id.equals(connection.getClientID()));
        var isTaken = holders.anyMatch(holder -> isOpen(holder)
                && !CredentialSecurityManager.userOf(holder).orElse("").equals(question.get(2)));
        return isTaken ? List.of(id) : List.of();
    }

    private static boolean isOpen(RemotingConnection connection) {
        return !connection.isDestroyed()
                && connection.getTransportConnection().isOpen()
                && (!(connection instanceof ActiveMQProtonRemotingConnection amqp)
                        || amqp.getAmqpConnection().getHandler().getConnection().getLocalState()
                                == EndpointState.ACTIVE);
    }
}
