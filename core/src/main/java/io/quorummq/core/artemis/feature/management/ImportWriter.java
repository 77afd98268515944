/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.management;

import io.quorummq.core.CmqError;
import io.quorummq.core.artemis.extension.QueueAddress;
import io.quorummq.core.artemis.message.MessageEncoding;
import io.quorummq.core.artemis.queue.routing.UnstoredMessages;
import io.quorummq.core.artemis.queue.send.ApiSend;
import io.quorummq.core.artemis.queue.send.BodySizeRule;
import io.quorummq.core.artemis.queue.send.Send;
import io.quorummq.core.artemis.queue.send.SendPath;
import io.quorummq.core.artemis.storage.message.MessageAddresses;
import io.quorummq.core.artemis.storage.message.MessageIds;
import io.quorummq.core.artemis.storage.message.MessageMapper;
import io.quorummq.core.management.MessageChange;
import io.quorummq.core.management.MessageImport;
import io.quorummq.core.message.NameRules;
import io.quorummq.core.message.NewMessage;
import java.time.Duration;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.apache.activemq.artemis.api.core.Message;
import org.apache.activemq.artemis.api.core.SimpleString;
import org.apache.activemq.artemis.core.server.Queue;
import org.apache.activemq.artemis.core.transaction.Transaction;

/** Checks the messages of an import like new ones, and adds them to its transaction. */
record ImportWriter(MessageTransferService transfers) {
    void admit(Queue target, long bytes) {
        transfers.requireUpgraded();
        transfers.policy().check(SendPath.IMPORT_REQUEST, ApiSend.importing(target, bytes));
    }

    void checkDue(MessageImport.Line line, Duration delayMax) {
        var due = switch (line) {
            case MessageImport.Plain plain -> plain.dueMillis();
            case MessageImport.Stored stored -> stored.dueMillis().orElse(0);
            case MessageImport.Gone _ -> 0;
        };
        if (due > transfers.clock().millis() + delayMax.toMillis()) {
            throw CmqError.DELAY_OUT_OF_RANGE.because(
                    "dueMillis", due, "up to " + delayMax.toSeconds() + " seconds from now");
        }
    }

    /** Adds the message of a line to the transaction, in which it has the given number. */
    void addNew(Queue target, MessageImport.Plain line, String account, int number, Transaction tx) throws Exception {
        var delay = Duration.ofMillis(
                Math.max(0, line.dueMillis() - transfers.clock().millis()));
        var content = line.message();
        var message = transfers.encode(
                target, new NewMessage(content.body(), content.isBase64(), delay, content.metadata()), account);
        if (!delay.isZero()) {
            transfers.requireUnexpiredAt(line.dueMillis(), message);
        }
        Send.rulesOf(target).ifPresent(rules -> BodySizeRule.check(rules, message));
        transfers.policy().check(SendPath.MANAGEMENT_MOVE, ApiSend.move(target, number, !delay.isZero()));
        transfers.route(message, target.getAddress(), target, tx, MessageEncoding::update);
    }

    /** Works like {@link #addNew} for an exported message. */
    void addRestored(
            Queue target,
            Message restored,
            MessageImport.Stored line,
            OperatorAccess operator,
            int number,
            Transaction tx)
            throws Exception {
        MessageIds.removeAll(restored);
        var importer = transfers.policy().ownerOf(target.getAddress().toString());
        UnaryOperator<String> names = name -> importer.equals(line.tenant()) || NameRules.isGenerated(name)
                ? name
                : importer.addressOf(line.tenant().nameOf(name));
        var topic = Optional.ofNullable(restored.getAddress())
                .map(names)
                .map(SimpleString::of)
                .orElse(null);
        var address = QueueAddress.ofMovedMessage(transfers.server(), topic, target.getAddress());
        var storedDue = MessageMapper.dueMillis(restored);
        var due = line.dueMillis().orElse(storedDue);
        Optional<MessageChange.Edit> edit;
        try {
            transfers
                    .policy()
                    .check(
                            SendPath.MANAGEMENT_MOVE,
                            ApiSend.move(target, number, due > transfers.clock().millis()));
            if (due > Math.max(storedDue, transfers.clock().millis())) {
                transfers.requireUnexpiredAt(due, restored);
            }
            edit = line.edit().apply(MessageView.of(restored, line.parts() == 1 ? Integer.MAX_VALUE : 0));
        } catch (RuntimeException e) {
            UnstoredMessages.deleteBody(restored);
            throw e;
        }
        if (!importer.equals(line.tenant())) {
            MessageAddresses.rename(restored, names);
        }
        var message = transfers.edited(restored, edit.orElse(null), operator.account(), MoveTarget.of(target));
        if (due != storedDue && Math.max(due, storedDue) > transfers.clock().millis()) {
            message.setScheduledDeliveryTime(Math.max(due, transfers.clock().millis()));
        }
        if (transfers.server().getConfiguration().isPopulateValidatedUser() && !operator.isManager()) {
            message.setValidatedUserID(operator.userId());
        }
        transfers.route(message, address, target, tx, MessageEncoding::update);
    }
}
