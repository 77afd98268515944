/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.remote;

import io.quorummq.core.FeatureLevel;
import io.quorummq.core.artemis.extension.TransactionProperty;
import io.quorummq.core.memory.BoundedMap;
import io.quorummq.core.thread.Futures;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.activemq.artemis.api.core.ActiveMQDuplicateIdException;
import org.apache.activemq.artemis.api.core.ActiveMQTransactionRolledBackException;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.apache.activemq.artemis.core.transaction.TransactionOperationAbstract;
import org.apache.activemq.artemis.utils.ByteUtil;

/**
 * Fails a transaction that repeats a duplicate ID of another shard, as on one shard. The owner would discard only that message,
 * and store the others of a repeated transaction twice. It is asked when the transaction ends. If it cannot tell, the transaction
 * commits only if each of its messages has a duplicate ID.
 */
final class RemoteDuplicates {
    private static final int PROPERTY = TransactionProperty.REMOTE_DUPLICATE_IDS.index();
    private static final int REMEMBERED_MAX = 10_000;

    /** The first IDs suffice to recognize a repeated transaction. */
    private static final int ID_BYTES_MAX = 64 << 10;

    private final RemoteContext context;
    private final RemoteTargets targets;

    /** The hashes of the IDs that were checked last, whose messages may still be in an outbox. */
    private final Map<Integer, Boolean> recent = BoundedMap.lru(REMEMBERED_MAX);

    private final AtomicLong checked = new AtomicLong();

    /** For each address, how many IDs had been checked when the messages in its outbox were last seen to arrive. */
    private final Map<SimpleString, Long> flushed = BoundedMap.lru(REMEMBERED_MAX);

    RemoteDuplicates(RemoteContext context, RemoteTargets targets) {
        this.context = context;
        this.targets = targets;
    }

    /** Notes the duplicate ID of a message that the transaction sends. */
    void add(RemoteClient client, Transaction tx, SimpleString address, byte[] id) {
        if (!context.engine().level().allows(FeatureLevel.DUPLICATE_QUERY)) {
            return;
        }
        var check = (Check) tx.getProperty(PROPERTY);
        if (check == null) {
            check = new Check(client);
            tx.putProperty(PROPERTY, check);
            // It runs after the IDs are claimed, so that no other transaction can commit them during the check.
            tx.afterStore(check);
        }
        check.add(address, id);
    }

    /** Returns the first of the IDs, which follow their address, that this shard has stored. */
    static List<String> answer(RemoteContext context, List<String> question) {
        var address = SimpleString.of(question.get(0));
        return question.stream()
                .skip(1)
                .filter(id -> context.outboxes()
                        .hasStored(address, Base64.getDecoder().decode(id)))
                .limit(1)
                .toList();
    }

    /** Asks about all addresses at once, because the transaction is locked meanwhile. */
    private void requireNew(RemoteClient client, Map<SimpleString, List<String>> ids, boolean hasSendWithoutId)
            throws Exception {
        var mayBeWaiting = new ArrayList<SimpleString>();
        ids.forEach((address, ofAddress) -> {
            if (remember(address, ofAddress) || (hasSendWithoutId && hasUnknownIds(address))) {
                mayBeWaiting.add(address);
            }
        });
        var isCertain = ask(client, ids);
        if (isCertain && !mayBeWaiting.isEmpty()) {
            var haveArrived = client.block(
                    Futures.allOf(mayBeWaiting.stream().map(this::flush).toList()));
            isCertain = ask(client, ids) && !haveArrived.contains(false);
        }
        if (!isCertain && hasSendWithoutId) {
            throw new ActiveMQTransactionRolledBackException("failed to check the duplicate ids for " + ids.keySet()
                    + ", because another shard is unavailable or an outbox is stalled. Repeat the transaction, or give each"
                    + " of its messages a duplicate id");
        }
    }

    /** Returns whether one of the IDs was checked recently. */
    private boolean remember(SimpleString address, List<String> ids) {
        checked.addAndGet(ids.size());
        var isKnown = false;
        for (var id : ids) {
            isKnown |= recent.put(Objects.hash(address, id), true) != null;
        }
        return isKnown;
    }

    /** Returns whether the outbox may have IDs that an earlier leader has checked, or that have been forgotten. */
    private boolean hasUnknownIds(SimpleString address) {
        var checkedThen = flushed.get(address);
        return checkedThen == null || checked.get() - checkedThen > REMEMBERED_MAX / 2;
    }

    private CompletableFuture<Boolean> flush(SimpleString address) {
        var checkedThen = checked.get();
        return targets.forwarded(address).thenApply(hasArrived -> {
            if (hasArrived) {
                flushed.put(address, checkedThen);
            }
            return hasArrived;
        });
    }

    /** Returns whether all owners have responded, and throws if one knows an ID. */
    private boolean ask(RemoteClient client, Map<SimpleString, List<String>> ids) throws Exception {
        var questions = new ArrayList<CompletableFuture<Boolean>>();
        ids.forEach((address, ofAddress) -> questions.add(ask(address, ofAddress)));
        return !client.block(Futures.allOf(questions)).contains(false);
    }

    private CompletableFuture<Boolean> ask(SimpleString address, List<String> ids) {
        var question = new ArrayList<>(ids);
        question.add(0, address.toString());
        return targets.ask(address, Frame.Operation.FIND_DUPLICATE, question).thenCompose(known -> {
            if (known.isEmpty() || known.get().isEmpty()) {
                return CompletableFuture.completedFuture(known.isPresent());
            }
            var id = Base64.getDecoder().decode(known.get().get(0));
            return CompletableFuture.failedFuture(new ActiveMQDuplicateIdException("a message to " + address
                    + " with duplicate id " + ByteUtil.toSimpleString(id) + " is already stored"));
        });
    }

    /** The IDs of one transaction, by address. */
    private final class Check extends TransactionOperationAbstract {
        private final RemoteClient client;
        private final Map<SimpleString, List<String>> ids = new LinkedHashMap<>();
        private long bytes;

        Check(RemoteClient client) {
            this.client = client;
        }

        synchronized void add(SimpleString address, byte[] id) {
            if (bytes < ID_BYTES_MAX) {
                bytes += id.length;
                ids.computeIfAbsent(address, first -> new ArrayList<>())
                        .add(Base64.getEncoder().encodeToString(id));
            }
        }

        private synchronized Map<SimpleString, List<String>> take() {
            var taken = Map.copyOf(ids);
            ids.clear();
            return taken;
        }

        @Override
        public void beforePrepare(Transaction tx) throws Exception {
            beforeCommit(tx);
        }

        @Override
        public void beforeCommit(Transaction tx) throws Exception {
            if (client.isOnNetworkThread()) {
                return;
            }
            try {
                requireNew(client, take(), tx.getProperty(TransactionProperty.HAS_SEND_WITHOUT_ID.index()) != null);
            } catch (Exception e) {
                tx.rollback();
                throw e;
            }
        }
    }
}
