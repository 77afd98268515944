/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.remote;

import io.quorummq.core.artemis.extension.EnginePart;
import io.quorummq.core.artemis.extension.InternalBranch;
import io.quorummq.core.artemis.limit.ResourceLimitEngine;
import io.quorummq.core.artemis.message.convert.UnconvertibleMessageHandler;
import io.quorummq.core.artemis.queue.EngineContext;
import io.quorummq.core.artemis.security.CredentialSecurityManager;
import io.quorummq.core.artemis.security.DelegatedLogin;
import io.quorummq.core.artemis.storage.commit.DeferredResponses;
import io.quorummq.core.artemis.tenant.TenantResolver;
import io.quorummq.core.memory.MemoryBudget;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.activemq.artemis.core.journal.RecordInfo;
import org.apache.activemq.artemis.core.remoting.impl.invm.InVMConnection;
import org.apache.activemq.artemis.core.security.SecurityAuth;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.plugin.ActiveMQServerBasePlugin;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.apache.activemq.artemis.spi.core.protocol.RemotingConnection;

/** The part of the engine that serves its queues to the clients of other shards, and theirs to its own clients. */
public final class RemoteEngine implements EnginePart {
    private static final Duration CHECK_PERIOD = Duration.ofMillis(200);

    /** Replies may take this fraction (one in N) of the memory, so that consumers cannot keep them from being sent. */
    private static final int REPLY_PARTS = 4;

    private final RemoteContext context;
    private final UnconvertibleMessageHandler unconvertible;
    private final Branches branches;
    private final Decisions decisions;
    private final RemoteClient.Shared shared;
    private final RemoteReplies replies;
    private final RemoteTargets targets;
    private final RuleChanges changes;
    private final RemoteDuplicates duplicates;
    private final Map<Integer, OwnerLink> served = new ConcurrentHashMap<>();
    private final Map<ClientKey, RemoteNames> clients = new ConcurrentHashMap<>();
    private final AtomicBoolean isChecking = new AtomicBoolean();
    private volatile boolean isStarted;

    private record ClientKey(RemotingConnection connection, String account) {}

    public RemoteEngine(
            ActiveMQServer server,
            EngineContext engine,
            TenantResolver owners,
            DeferredResponses responses,
            UnconvertibleMessageHandler unconvertible,
            Supplier<Path> transitDirectory) {
        this.context = new RemoteContext(server, engine, owners, responses, (self, request) -> receive(request));
        this.unconvertible = unconvertible;
        this.branches = new Branches(context);
        this.decisions = new Decisions(context);
        var bytes = engine.budget().bytes(MemoryBudget.Share.MESSAGES_IN_TRANSIT);
        this.shared = new RemoteClient.Shared(
                new ProxyLinks(context, this::startChecks),
                decisions,
                new TransitMemory(bytes - bytes / REPLY_PARTS),
                new TransitFiles(
                        transitDirectory, () -> server.getStorageManager().generateID()));
        this.targets = new RemoteTargets(context, shared.links());
        this.changes = new RuleChanges(context, shared.links());
        this.duplicates = new RemoteDuplicates(context, targets);
        this.replies = new RemoteReplies(context, new ReplyWindow(context, bytes / REPLY_PARTS));
    }

    @Override
    public List<ActiveMQServerBasePlugin> plugins() {
        return List.of(branches, decisions, changes);
    }

    @Override
    public Map<Byte, Consumer<RecordInfo>> recordReaders() {
        return Map.of(Decisions.RECORD_TYPE, decisions::read);
    }

    /** Sets the way to the other shards. Without one, clients reach only the queues of this shard. */
    public void connect(LinkTransport transport) {
        context.connect(transport);
    }

    @Override
    public void start() {
        branches.heuristics().load();
        context.outboxes()
                .onDuplicateId((session, tx, address, id) ->
                        namesOf(session).ifPresent(names -> duplicates.add(names.client(), tx, address, id)));
        isStarted = true;
        if (!branches.isEmpty()
                || !decisions.isEmpty()
                || !context.owners().sharingShards().isEmpty()) {
            startChecks();
        }
    }

    /** An engine that never works with another shard runs no timer. */
    private void startChecks() {
        if (!isChecking.get() && !isChecking.getAndSet(true)) {
            context.after(CHECK_PERIOD, this::check);
        }
    }

    private void check() {
        if (context.isStopping()) {
            return;
        }
        context.after(CHECK_PERIOD, this::check);
        shared.links().check();
        served.values().forEach(owner -> owner.link().check());
        branches.check();
        decisions.check();
    }

    /** Returns the access to other shards for a client, or an empty result if it can use only this shard. */
    public Optional<RemoteNames> namesOf(SecurityAuth user) {
        if (!context.owners().hasRanges() || !context.isEnabled()) {
            return Optional.empty();
        }
        var connection = user.getRemotingConnection();
        if (connection instanceof DelegatedLogin) {
            return Optional.empty();
        }
        var key = new ClientKey(connection, CredentialSecurityManager.accountOf(user));
        // An empty account has all permissions on the owner, so it must not come from a client.
        if (key.account().isEmpty()
                && context.server().getSecurityStore().isSecurityEnabled()
                && !(connection.getTransportConnection() instanceof InVMConnection)) {
            return Optional.empty();
        }
        var known = clients.get(key);
        return Optional.of(known != null ? known : register(key));
    }

    private RemoteNames register(ClientKey key) {
        var created =
                new RemoteNames(new RemoteClient(context, shared, key.connection(), key.account()), replies, targets);
        var known = clients.putIfAbsent(key, created);
        if (known != null) {
            return known;
        }
        context.engine().part(ResourceLimitEngine.class).of(key.connection()).whenClosed(() -> {
            clients.remove(key);
            created.client().close();
        });
        return created;
    }

    /** Returns whether clients can use the queues of other shards. */
    public boolean isEnabled() {
        return context.isEnabled();
    }

    /**
     * Prepares an XA transaction that has received messages from other shards. The responses of this thread's client are held until
     * that is durable.
     *
     * @return false if it has no such messages, and the caller must prepare it
     */
    public static boolean prepare(Transaction tx) {
        var acks = RemoteAcks.find(tx);
        acks.ifPresent(RemoteAcks::prepare);
        return acks.isPresent();
    }

    public MqttShards mqtt() {
        return new MqttShards(context, shared.links());
    }

    public RemoteCheckBacks checkBacks() {
        return new RemoteCheckBacks(context, shared.links());
    }

    public RuleChanges ruleChanges() {
        return changes;
    }

    public Branches branches() {
        return branches;
    }

    /** Returns the heap that the messages of other shards' queues occupy until they are written to their consumers. */
    public long transitBytes() {
        return shared.memory().bytes();
    }

    /**
     * Handles a request that another shard's {@link LinkTransport} has sent. The work is done on a thread of this engine. The future
     * may never complete if the engine stops.
     */
    public CompletableFuture<byte[]> receive(byte[] request) {
        try {
            return dispatch(Packet.parse(request));
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private CompletableFuture<byte[]> dispatch(Packet packet) {
        var isOfLink = packet.kind().compareTo(Packet.Kind.INQUIRE) < 0;
        if (!isStarted || (context.isStopping() && isOfLink)) {
            throw new IllegalStateException("the shard's broker is not running");
        }
        var pool = context.server().getThreadPool();
        var toOwner = Optional.ofNullable(served.get(packet.source()))
                .map(OwnerLink::link)
                .filter(link -> link.id() == packet.id());
        return switch (packet.kind()) {
            case OPEN -> {
                var link = accept(packet);
                yield branches.settle(packet.source()).thenCompose(settled -> link.receive(packet));
            }
            case TO_OWNER -> requireKnown(toOwner).receive(packet);
            case TO_PROXY ->
                requireKnown(shared.links().find(packet.source(), packet.id())).receive(packet);
            case PROXY_CLOSED -> discard(toOwner);
            case OWNER_CLOSED -> discard(shared.links().find(packet.source(), packet.id()));
            case INQUIRE -> CompletableFuture.completedFuture(packet.id()).thenComposeAsync(decisions::outcomeOf, pool);
            case HEURISTIC ->
                CompletableFuture.completedFuture(
                        new byte[] {branches.heuristics().outcomeOf(new InternalBranch(packet.source(), packet.id()))});
            case COMMIT ->
                CompletableFuture.completedFuture(new InternalBranch(packet.source(), packet.id()))
                        .thenComposeAsync(branches::commit, pool)
                        .thenApply(committed -> new byte[0]);
        };
    }

    /** Replaces the shard's earlier link. A deposed leader cannot displace its successor, whose IDs are higher. */
    private synchronized Link accept(Packet open) {
        var earlier = served.get(open.source());
        if (earlier != null
                && earlier.link().id() >= open.id()
                && !earlier.link().isClosed()) {
            throw new IllegalStateException("a later leader of shard " + open.source() + " has a link");
        }
        if (earlier != null) {
            earlier.link().close();
        }
        var executor = earlier == null ? context.server().getExecutorFactory().getExecutor() : earlier.executor();
        var queries = new OwnerQueries(context, targets, changes);
        var owner = new OwnerLink(context, open, executor, branches, queries, unconvertible);
        served.put(open.source(), owner);
        startChecks();
        return owner.link();
    }

    private static Link requireKnown(Optional<Link> link) {
        return link.orElseThrow(() -> new IllegalStateException("the link was discarded"));
    }

    private static CompletableFuture<byte[]> discard(Optional<Link> link) {
        link.ifPresent(Link::close);
        return CompletableFuture.completedFuture(new byte[0]);
    }

    /** Prepares a planned stop, and completes when no client of another shard depends on a response from this engine. */
    public synchronized CompletableFuture<Void> drain() {
        context.drain();
        return CompletableFuture.allOf(
                served.values().stream().map(OwnerLink::drain).toArray(CompletableFuture[]::new));
    }

    @Override
    public synchronized void close() {
        context.stop();
        shared.links().close();
        served.values().forEach(owner -> owner.link().close());
    }

    /** Deletes the local files of the messages in transit. Must be called when no delivery can read them anymore. */
    public void deleteFiles() {
        shared.files().deleteAll();
    }
}
