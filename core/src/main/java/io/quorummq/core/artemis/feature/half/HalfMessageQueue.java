/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.half;

import io.quorummq.core.Accounts;
import io.quorummq.core.CmqError;
import io.quorummq.core.CmqException;
import io.quorummq.core.LogLimiter;
import io.quorummq.core.artemis.extension.QueueAddress;
import io.quorummq.core.artemis.feature.half.CheckBackPolls.Poll;
import io.quorummq.core.artemis.feature.remote.RemoteCheckBacks;
import io.quorummq.core.artemis.message.MessageEncoding;
import io.quorummq.core.artemis.queue.GateQueue;
import io.quorummq.core.artemis.queue.balance.Drops;
import io.quorummq.core.artemis.queue.deadletter.DeadLetters;
import io.quorummq.core.artemis.queue.plugin.ArtemisPluginRejection;
import io.quorummq.core.artemis.queue.routing.MessageRouter;
import io.quorummq.core.artemis.queue.routing.Origin;
import io.quorummq.core.artemis.queue.routing.RoutingOutcome;
import io.quorummq.core.artemis.queue.routing.RoutingOutcome.NotStored;
import io.quorummq.core.artemis.queue.routing.Undeliverable;
import io.quorummq.core.artemis.queue.send.ApiSend;
import io.quorummq.core.artemis.queue.send.DeletedQueueSendGuard;
import io.quorummq.core.artemis.queue.send.SendPath;
import io.quorummq.core.artemis.queue.send.SendPolicy;
import io.quorummq.core.artemis.queue.send.SendRejectedException;
import io.quorummq.core.artemis.storage.StorageOperation;
import io.quorummq.core.artemis.storage.message.ApiMessageEncoder;
import io.quorummq.core.artemis.storage.message.MessageMapper;
import io.quorummq.core.message.MessageId;
import io.quorummq.core.message.NewMessage;
import io.quorummq.core.queue.HalfMessages;
import io.quorummq.core.queue.HalfMessages.Query;
import io.quorummq.core.queue.MessageEnd;
import io.quorummq.core.queue.QueueAttribute;
import io.quorummq.core.queue.QueueAttributes;
import io.quorummq.core.queue.QueueRecord;
import io.quorummq.core.thread.BackgroundTasks;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.apache.activemq.artemis.api.core.ActiveMQAddressFullException;
import org.apache.activemq.artemis.api.core.ActiveMQNonExistentQueueException;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.core.server.ActiveMQServer;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.server.impl.RoutingContextImpl;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.apache.activemq.artemis.core.transaction.impl.TransactionImpl;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The half messages of one queue: transactional messages that are stored but not delivered until their producer commits
 * them. A commit enqueues the message and deletes its record in one transaction, so that it takes effect exactly once.
 */
final class HalfMessageQueue implements HalfMessages {
    private static final Logger LOG = LoggerFactory.getLogger(HalfMessageQueue.class);
    private static final int MESSAGES_PER_SCAN_MAX = 1000;

    /** The number of producers whose check-backs may be on their way to other shards. */
    private static final int REMOTE_LISTENERS_MAX = 100;

    private static final String UNRESOLVED = "half message that was neither committed nor rolled back";

    private final ActiveMQServer server;
    private final LogLimiter warnings;
    private final GateQueue queue;
    private final SendPolicy policy;
    private final HalfMessageMemory memory;
    private final InstantSource clock;
    private final Drops drops;
    private final Predicate<String> managers;
    private final HalfMessageJournal journal;
    private final CheckBackSchedule checkBacks = new CheckBackSchedule(() -> attribute(QueueAttribute.MAX_QUERY_COUNT));
    private final Set<HalfMessage.Sender> askedElsewhere = new HashSet<>();

    /** The half messages by id, including those whose decision is not durable yet. */
    private final Map<Long, HalfMessage> byId = new ConcurrentHashMap<>();

    private final Map<HalfMessage.Sender, HalfMessage> byName = new ConcurrentHashMap<>();
    private final CheckBackPolls polls = new CheckBackPolls();

    private interface TransactionalWrite {
        void in(Transaction tx) throws Exception;
    }

    HalfMessageQueue(
            ActiveMQServer server,
            GateQueue queue,
            SendPolicy policy,
            HalfMessageMemory memory,
            InstantSource clock,
            Drops drops,
            Predicate<String> managers) {
        this.server = server;
        this.queue = queue;
        this.policy = policy;
        this.memory = memory;
        this.clock = clock;
        this.warnings = new LogLimiter(Duration.ofMinutes(1), clock);
        this.drops = drops;
        this.managers = managers;
        this.journal = new HalfMessageJournal(server.getStorageManager());
    }

    long attribute(QueueAttribute attribute) {
        return attribute.of(queue.rules().record().map(QueueRecord::attributes).orElse(QueueAttributes.UNSET));
    }

    @Override
    public CompletionStage<List<MessageId>> prepare(List<NewMessage> messages, String account, Duration firstQuery) {
        var record = queue.rules().record().orElseThrow();
        policy.check(SendPath.HALF_PREPARE, ApiSend.request(queue, record, messages));
        var halfMessages = new ArrayList<HalfMessage>();
        for (var message : messages) {
            var id = server.getStorageManager().generateID();
            var undelayed = new NewMessage(message.body(), message.isBase64(), Duration.ZERO, message.metadata());
            var stored = new ApiMessageEncoder(server, clock, policy::ownerOf)
                    .forQueue(undelayed, id, new MessageId(id), queue.getAddress());
            halfMessages.add(new HalfMessage(
                    id,
                    queue.getID(),
                    HalfMessage.Sender.ofCmq(account),
                    firstQuery.toMillis(),
                    message.delay().toMillis(),
                    HalfMessageJournal.encode(stored)));
        }
        return store(halfMessages);
    }

    /**
     * Stores a half message that is identified by a key from its producer. A retry while the first is undecided does
     * not store it again.
     */
    synchronized CompletableFuture<?> prepare(Message message, HalfMessage.Sender sender) {
        var first = byName.get(sender.name());
        if (first != null && first.decision == null) {
            return write(first, tx -> journal.storeCheckBack(tx, first));
        }
        var interval = Duration.ofSeconds(attribute(QueueAttribute.FIRST_QUERY_INTERVAL));
        return store(List.of(new HalfMessage(
                server.getStorageManager().generateID(),
                queue.getID(),
                sender,
                interval.toMillis(),
                0,
                HalfMessageJournal.encode(message))));
    }

    private synchronized CompletableFuture<List<MessageId>> store(List<HalfMessage> halfMessages) {
        memory.requireCapacity(queue.rules().tenant().name());
        var stored =
                write(halfMessages.stream().map(half -> new MessageId(half.id)).toList(), tx -> {
                    DeletedQueueSendGuard.requireOpen(queue);
                    for (var half : halfMessages) {
                        half.nextQuery = clock.millis() + half.intervalMillis;
                        journal.add(tx, half);
                    }
                });
        halfMessages.forEach(this::add);
        return stored;
    }

    /** Tracks a half message that has been written to the journal. */
    synchronized void add(HalfMessage half) {
        byId.put(half.id, half);
        if (!half.sender.key().isEmpty()) {
            byName.put(half.sender.name(), half);
        }
        checkBacks.add(half);
        memory.add(queue.rules().tenant().name(), half.bytes());
    }

    @Override
    public synchronized CompletionStage<Void> confirm(MessageId id, String account, boolean commits) {
        var half = byId.get(id.value());
        if (half != null && !half.sender.is(Accounts.idOf(account)) && !managers.test(account)) {
            throw CmqError.NO_PERMISSION.because(
                    "msgId",
                    id,
                    "a half message sent by this SecretId, or any half message if it has the manage" + " permission");
        }
        if (half != null && half.decision == null) {
            return decide(half, commits).thenAccept(committed -> {});
        }
        var earlier = half == null || half.decision == null ? CompletableFuture.completedFuture(false) : half.decision;
        return earlier.thenAccept(decided -> {
            throw undecidable("msgId", id);
        });
    }

    /**
     * Commits or rolls back a half message by its key. Errors are always thrown, because a JMS producer would not see a
     * failed future.
     */
    synchronized CompletableFuture<?> confirm(HalfMessage.Sender name, boolean commits) {
        var half = byName.get(name);
        if (half == null) {
            throw undecidable(JmsHalfMessageHandler.ID, name.key());
        }
        if (half.decision != null) {
            throw CmqError.OPERATION_NOT_ALLOWED.because(
                    JmsHalfMessageHandler.ID,
                    name.key(),
                    "a half message that is not already being committed or rolled back");
        }
        return decide(half, commits);
    }

    private static CmqException undecidable(String parameter, Object value) {
        return CmqError.MESSAGE_ID_INVALID.because(
                parameter, value, "a half message that has not been committed or rolled back yet");
    }

    private CompletableFuture<Boolean> decide(HalfMessage half, boolean commits) {
        try {
            return storeDecision(half, commits, commits ? tx -> enqueue(half, tx) : tx -> {});
        } catch (CmqException refused) {
            // The producer did respond, and a TCP producer never sees the error, so the message must not be
            // dead-lettered
            // for lack of a response.
            checkBacks.resetAttempts(half);
            BackgroundTasks.logFailure(
                    write(half, tx -> journal.storeCheckBack(tx, half)),
                    "check-back reset for half message " + half.id);
            throw refused;
        }
    }

    private CompletableFuture<Boolean> storeDecision(HalfMessage half, boolean commits, TransactionalWrite effect) {
        var decision = write(commits, tx -> {
                    effect.in(tx);
                    journal.delete(tx, half);
                })
                .thenApply(committed -> {
                    byId.remove(half.id);
                    byName.remove(half.sender.name(), half);
                    memory.add(queue.rules().tenant().name(), -half.bytes());
                    return committed;
                });
        half.decision = decision;
        checkBacks.remove(half);
        return decision;
    }

    private void enqueue(HalfMessage half, Transaction tx) throws Exception {
        var message = journal.decode(half);
        var id = server.getStorageManager().generateID();
        message.setMessageID(id);
        message.setAddress(queue.getAddress());
        MessageMapper.setVisibleId(message, id, new MessageId(half.id));
        if (half.delayMillis > 0) {
            message.setScheduledDeliveryTime(clock.millis() + half.delayMillis);
        }
        var prepared = message.getTimestamp();
        if (half.sender.key().isEmpty() && message.getExpiration() > 0) {
            // Like its delay, the time to live of a CMQ caller's message counts from the commit.
            message.setExpiration(message.getExpiration() + clock.millis() - prepared);
        }
        MessageEncoding.update(message);
        RoutingOutcome outcome;
        try {
            var isDelayed = MessageMapper.dueMillis(message) > clock.millis();
            policy.check(SendPath.HALF_COMMIT, ApiSend.forward(queue, List.of(message), isDelayed));
            var context = new RoutingContextImpl(tx).setDuplicateDetection(false);
            outcome = MessageRouter.of(server).routeTo(queue, message, Origin.HALF_MESSAGE, context);
        } catch (CmqException | ActiveMQAddressFullException | SendRejectedException rejection) {
            throw CmqError.CONFIRMATION_FAILED.naming(String.valueOf(rejection.getMessage()));
        }
        DeletedQueueSendGuard.requireOpen(queue);
        if (outcome instanceof NotStored failure) {
            throw CmqError.CONFIRMATION_FAILED.naming(failure.describe());
        }
    }

    @Override
    public CompletableFuture<List<Query>> queries(String account, int max, Duration wait) {
        return queue.rules().tenant().countWhileWaiting(wait, () -> {
            var poll = polls.begin(HalfMessage.Sender.ofCmq(account), max, wait);
            serve(poll);
            return poll.answer;
        });
    }

    private synchronized void serve(Poll poll) {
        if (poll.isServed || poll.answer.isDone()) {
            return;
        }
        var due = checkBacks.takeDue(poll.listener, poll.max, clock.millis());
        if (due.isEmpty()) {
            // Messages without an owner belong to every credential.
            due = checkBacks.takeDue(HalfMessage.Sender.ofCmq(""), poll.max, clock.millis());
        }
        if (due.isEmpty() && poll.mayWait()) {
            return;
        }
        poll.isServed = true;
        // Complete the poll outside this lock, because the caller may go on to use another queue.
        var counted = CompletableFuture.completedFuture(due)
                .thenCompose(this::recordCheckBacks)
                .whenCompleteAsync((asked, failure) -> {}, queue.getExecutor());
        BackgroundTasks.whenDone(counted, (asked, failure) -> {
            if (failure == null) {
                poll.answer.complete(asked);
            } else {
                poll.answer.completeExceptionally(failure);
            }
        });
    }

    private CompletableFuture<List<Query>> recordCheckBacks(List<HalfMessage> due) {
        var queries = due.stream()
                .map(half -> new Query(new MessageId(half.id), half.queries))
                .toList();
        return write(queries, tx -> {
            for (var half : due) {
                journal.storeCheckBack(tx, half);
            }
        });
    }

    /** Sends the check-backs that are due, and dead-letters the messages whose producers never responded. */
    synchronized void runCheckBacks(RemoteCheckBacks otherShards) {
        polls.all().forEach(this::serve);
        var listeners = new ArrayList<>(checkBacks.listeners());
        listeners.removeIf(listener -> listener.replyTo().isEmpty());
        Collections.shuffle(listeners); // Otherwise the first ones could use up the requests to other shards.
        for (var listener : listeners) {
            var replies = new ReplyQueues(server).find(listener);
            if (replies.isPresent()) {
                sendCheckBacks(replies.get(), checkBacks.takeDue(listener, MESSAGES_PER_SCAN_MAX, clock.millis()));
            } else if (askedElsewhere.size() < REMOTE_LISTENERS_MAX && server.locateQueue(listener.replyTo()) == null) {
                askElsewhere(listener, otherShards);
            }
        }
        checkBacks.abandoned(MESSAGES_PER_SCAN_MAX, clock.millis()).forEach(this::deadLetter);
    }

    /** Keeps a message whose producer may have committed its own transaction, so that an operator can decide. */
    private void deadLetter(HalfMessage half) {
        try {
            BackgroundTasks.logFailure(
                    storeDecision(half, false, tx -> storeDeadLetter(half, tx)),
                    "dead-lettering of half message " + half.id);
            if (warnings.allows()) {
                LOG.warn(
                        "Queue {}: dead-lettered half message {} from {}, because its producer did not respond to check-backs",
                        queue.getName(),
                        half.id,
                        half.sender.account());
            }
        } catch (RuntimeException e) {
            checkBacks.postpone(half, clock.millis());
            DeadLetters.of(server).warnOfKept(queue, half.id, String.valueOf(e.getMessage()));
        }
    }

    private void storeDeadLetter(HalfMessage half, Transaction tx) throws Exception {
        var deadLetters = DeadLetters.of(server);
        var message = journal.decode(half).setMessageID(half.id);
        var isStored = deadLetters.storeInstead(queue, message, UNRESOLVED, tx)
                || deadLetters.storeUndeliverableCopy(
                        message, new Undeliverable(QueueAddress.destinationOf(queue), UNRESOLVED, false, false), tx);
        if (!isStored) {
            throw new IllegalStateException("no dead-letter queue accepts it");
        }
    }

    /** A check-back counts only when another shard has sent it. */
    private void askElsewhere(HalfMessage.Sender listener, RemoteCheckBacks otherShards) {
        var due = checkBacks.due(listener, MESSAGES_PER_SCAN_MAX, clock.millis());
        if (due.isEmpty() || otherShards.shardsOf(listener.replyTo()).isEmpty() || !askedElsewhere.add(listener)) {
            return;
        }
        var keys = due.stream().map(half -> half.sender.key()).toList();
        var sent = otherShards.send(new RemoteCheckBacks.Batch(
                listener.replyTo(), listener.account(), queue.getName().toString(), keys));
        BackgroundTasks.whenDone(
                sent, (isSent, never) -> onAskedElsewhere(listener, Boolean.TRUE.equals(isSent) ? due : List.of()));
    }

    private synchronized void onAskedElsewhere(HalfMessage.Sender listener, List<HalfMessage> asked) {
        askedElsewhere.remove(listener);
        for (var half : asked) {
            if (half.decision == null && byId.containsKey(half.id)) {
                checkBacks.count(half, clock.millis());
                BackgroundTasks.logFailure(
                        write(half, tx -> journal.storeCheckBack(tx, half)), "check-back for half message " + half.id);
            }
        }
    }

    private void sendCheckBacks(Queue replies, List<HalfMessage> due) {
        if (due.isEmpty()) {
            return;
        }
        var asked = write(due, tx -> {
            for (var half : due) {
                journal.storeCheckBack(tx, half);
                new ReplyQueues(server).send(replies, queue.getName().toString(), half.sender.key(), tx);
            }
        });
        BackgroundTasks.logFailure(asked, "check-backs to " + replies.getName());
    }

    private void rollBack(HalfMessage half) {
        var dropped = decide(half, false)
                .thenRun(() ->
                        drops.record(MessageEnd.QUEUE_DELETED, queue.getAddress(), queue, journal.decode(half), null));
        BackgroundTasks.logFailure(dropped, "rollback of half message " + half.id);
    }

    /** Rolls back all undecided messages because the queue was deleted. */
    synchronized void delete() {
        byId.values().stream().filter(half -> half.decision == null).toList().forEach(this::rollBack);
    }

    /** Fails all pending and future polls for check-backs. */
    void endPolls(RuntimeException reason) {
        polls.end(reason);
    }

    @Override
    public long count() {
        return byId.size();
    }

    /** Performs the writes in one transaction. The future completes with the result when they are durable. */
    private <T> CompletableFuture<T> write(T result, TransactionalWrite write) {
        try (var operation = new StorageOperation(server)) {
            var tx = new TransactionImpl(server.getStorageManager());
            try {
                write.in(tx);
            } catch (Exception e) {
                tx.rollback();
                ArtemisPluginRejection.throwIfMarked(e);
                throw e;
            }
            tx.commit();
            return operation.whenDurable(result);
        } catch (ActiveMQNonExistentQueueException deleted) {
            throw CmqError.QUEUE_NOT_FOUND.because("queueName", queue.getName());
        } catch (RuntimeException e) {
            throw e;
        } catch (Exception e) {
            throw new IllegalStateException("failed to write half messages of queue " + queue.getName(), e);
        }
    }
}
