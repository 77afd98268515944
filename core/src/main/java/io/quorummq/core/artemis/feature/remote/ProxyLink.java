/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.remote;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.apache.activemq.artemis.api.core.ActiveMQExceptionType;
import org.apache.activemq.artemis.api.core.SimpleString;

/** Reaches one owner for the clients of this shard, for as long as its link lasts. */
final class ProxyLink implements Link.Listener {
    private final RemoteContext context;
    private final Link link;
    private final Map<Long, CompletableFuture<List<String>>> calls = new ConcurrentHashMap<>();
    private final Map<Long, RemoteClient> clients = new ConcurrentHashMap<>();
    private final Map<Long, Attachment> attachments = new ConcurrentHashMap<>();

    /** The queues that each client loses together with the link. */
    private final Map<RemoteClient, Set<SimpleString>> temporaryQueues = new HashMap<>();

    /** Creates the link. Its ID is a storage ID, so that it is higher than those of this shard's earlier leaders. */
    ProxyLink(RemoteContext context, int owner) {
        var server = context.server();
        this.context = context;
        this.link = new Link(
                context,
                owner,
                server.getStorageManager().generateID(),
                false,
                server.getExecutorFactory().getExecutor(),
                this);
    }

    Link link() {
        return link;
    }

    /** Sends the frame that has the given call number. The future fails with the owner's error, or when the link is lost. */
    CompletableFuture<List<String>> call(LongFunction<Frame> frame) {
        var number = context.nextNumber();
        var response = new CompletableFuture<List<String>>();
        calls.put(number, response);
        link.send(frame.apply(number));
        if (link.isClosed() && calls.remove(number) != null) {
            response.completeExceptionally(ShardUnavailableException.of(link.peer()));
        }
        return response;
    }

    /** Sends a request that belongs to no client. */
    CompletableFuture<List<String>> query(Frame.Operation operation, List<String> arguments) {
        return call(call -> new Frame.Request(call, Frame.NO_CLIENT, operation, arguments));
    }

    /** Returns the client's number, and introduces the client to the owner unless that was done. */
    synchronized long introduce(RemoteClient client) {
        if (!client.isClosed() && clients.putIfAbsent(client.number(), client) == null) {
            link.send(client.introduction());
        }
        return client.number();
    }

    synchronized void forget(RemoteClient client) {
        temporaryQueues.remove(client);
        if (clients.remove(client.number()) != null) {
            link.send(new Frame.Close(client.number()));
        }
    }

    /** Records that the client has created a queue that ends with the link. */
    synchronized void addTemporaryQueue(RemoteClient client, SimpleString name) {
        if (!client.isClosed()) {
            temporaryQueues.computeIfAbsent(client, first -> new HashSet<>()).add(name);
        }
    }

    synchronized void forgetTemporaryQueue(RemoteClient client, SimpleString name) {
        temporaryQueues.computeIfPresent(client, (same, names) -> names.remove(name) && names.isEmpty() ? null : names);
    }

    private synchronized List<RemoteClient> clientsWithTemporaryQueues() {
        return List.copyOf(temporaryQueues.keySet());
    }

    void add(Attachment attachment) {
        attachments.put(attachment.number(), attachment);
    }

    void remove(Attachment attachment) {
        attachments.remove(attachment.number());
    }

    @Override
    public void onFrame(Frame frame) {
        switch (frame) {
            case Frame.Deliver deliver ->
                withAttachment(
                        deliver.consumer(), attachment -> attachment.feed().onDelivery(attachment, deliver));
            case Frame.Response response ->
                Optional.ofNullable(calls.remove(response.call())).ifPresent(call -> complete(call, response));
            case Frame.EndOfQueue end ->
                withAttachment(end.consumer(), attachment -> attachment.feed().onEndOfQueue(attachment, end.recalls()));
            case Frame.QueueDeleted deleted ->
                withAttachment(
                        deleted.consumer(), attachment -> attachment.feed().onQueueDeleted(attachment));
            case Frame.Disconnect request ->
                Optional.ofNullable(clients.get(request.client()))
                        .ifPresent(client -> client.drainAndDisconnect(request.reason()));
            default ->
                throw new IllegalArgumentException(
                        "unexpected frame " + frame.getClass().getSimpleName());
        }
    }

    private void withAttachment(long number, Consumer<Attachment> action) {
        var attachment = attachments.get(number);
        if (attachment != null) {
            action.accept(attachment);
        }
    }

    private static void complete(CompletableFuture<List<String>> call, Frame.Response response) {
        if (response.error() == Frame.Response.SUCCESS) {
            call.complete(response.values());
        } else if (response.error() == ActiveMQExceptionType.NOT_CONNECTED.getCode()) {
            call.completeExceptionally(
                    new ShardUnavailableException(response.values().get(0)));
        } else {
            call.completeExceptionally(ActiveMQExceptionType.createException(
                    response.error(), response.values().get(0)));
        }
    }

    @Override
    public void onClosed() {
        clientsWithTemporaryQueues()
                .forEach(client -> client.drainAndDisconnect(
                        "its non-durable subscription on shard " + link.peer() + " was lost"));
        attachments.values().forEach(attachment -> attachment.feed().onLinkLost(attachment));
        for (var number : List.copyOf(calls.keySet())) {
            Optional.ofNullable(calls.remove(number))
                    .ifPresent(call -> call.completeExceptionally(ShardUnavailableException.of(link.peer())));
        }
    }
}
