/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.remote;

import io.quorummq.core.FeatureLevel;
import io.quorummq.core.artemis.extension.TransactionProperty;
import io.quorummq.core.memory.BoundedMap;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.apache.activemq.artemis.api.core.ActiveMQDuplicateIdException;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.transaction.Transaction;
import org.apache.activemq.artemis.core.transaction.TransactionOperationAbstract;
import org.apache.activemq.artemis.utils.ByteUtil;

/**
 * Fails a transaction that repeats a duplicate ID of another shard, as on one shard. The owner would discard only that message,
 * and store the others of a repeated transaction twice. It is asked once, when the transaction ends, unless it is unavailable.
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

    /** The addresses whose outboxes have been waited for, because an earlier leader may have left messages there. */
    private final Map<SimpleString, Boolean> flushed = BoundedMap.lru(REMEMBERED_MAX);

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
            tx.addOperation(check);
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

    private void requireNew(RemoteClient client, SimpleString address, List<String> ids) throws Exception {
        var mayBeWaiting = !flushed.containsKey(address);
        for (var id : ids) {
            mayBeWaiting |= recent.put(Objects.hash(address, id), true) != null;
        }
        if (ask(client, address, ids) && mayBeWaiting) {
            client.block(targets.forwarded(address));
            flushed.put(address, true);
            ask(client, address, ids);
        }
    }

    /** Returns whether the owner has responded, and throws if it knows one of the IDs. */
    private boolean ask(RemoteClient client, SimpleString address, List<String> ids) throws Exception {
        var question = new ArrayList<>(ids);
        question.add(0, address.toString());
        var known = client.block(targets.ask(address, Frame.Operation.FIND_DUPLICATE, question));
        if (known.isPresent() && !known.get().isEmpty()) {
            var id = Base64.getDecoder().decode(known.get().get(0));
            throw new ActiveMQDuplicateIdException("a message to " + address + " with duplicate id "
                    + ByteUtil.toSimpleString(id) + " is already stored");
        }
        return known.isPresent();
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
                for (var sent : take().entrySet()) {
                    requireNew(client, sent.getKey(), sent.getValue());
                }
            } catch (Exception e) {
                tx.rollback();
                throw e;
            }
        }
    }
}
