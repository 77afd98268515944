/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.history;

import io.quorummq.torture.history.GroupHistory.GroupedMessage;
import io.quorummq.torture.history.GroupHistory.Receipt;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Checks a {@link GroupHistory} for the order within each group and for redeliveries during an extended lease or after
 * a delete. It reports only what no timing of the requests can explain. An instance is used for a single check.
 */
final class GroupHistoryChecker {
    private final List<String> violations = new ArrayList<>();
    /** For each group, the acknowledged message that is known to have been in the queue the longest. */
    private final Map<String, GroupedMessage> predecessors = new HashMap<>();

    private long orderChecks;
    private long extensionChecks;

    /** Checks the messages, which must be in the order in which they were sent. */
    GroupCheckResult check(List<GroupedMessage> messages) {
        for (var message : messages) {
            if (message.isAcknowledged && message.receipts.isEmpty()) {
                violations.add("lost: " + message);
            } else {
                checkOrder(message);
                checkDeletion(message);
                message.receipts.forEach(receipt -> checkExtension(message, receipt));
            }
        }
        return new GroupCheckResult(messages.size(), orderChecks, extensionChecks, violations);
    }

    /**
     * Requires that no earlier message of the group was still in the queue, leased or not, when this one was delivered.
     * A message whose send failed may have been stored late, so it need not precede any other.
     */
    private void checkOrder(GroupedMessage message) {
        var earlier = predecessors.get(message.group);
        if (earlier != null) {
            orderChecks += message.receipts.size();
            if (message.receipts.stream().anyMatch(receipt -> receipt.answered < presentUntil(earlier))) {
                violations.add("out of group order: " + message + " was delivered before the removal of " + earlier);
            }
        }
        if (message.isAcknowledged && (earlier == null || presentUntil(message) > presentUntil(earlier))) {
            predecessors.put(message.group, message);
        }
    }

    /**
     * Returns the time until which the message was certainly in the queue: the start of the first delete that may have
     * succeeded, or of the last receive that returned it.
     */
    private static long presentUntil(GroupedMessage message) {
        var firstDelete = GroupHistory.NEVER;
        var lastReceive = Long.MIN_VALUE;
        for (var receipt : message.receipts) {
            firstDelete = receipt.isDeleteRejected ? firstDelete : Math.min(firstDelete, receipt.deleting);
            lastReceive = Math.max(lastReceive, receipt.asked);
        }
        return Math.max(firstDelete, lastReceive);
    }

    private void checkDeletion(GroupedMessage message) {
        var deleted = message.receipts.stream()
                .mapToLong(receipt -> receipt.deleted)
                .min()
                .orElse(GroupHistory.NEVER);
        if (message.receipts.stream().anyMatch(receipt -> receipt.asked > deleted)) {
            violations.add("undone: " + message);
        }
    }

    private void checkExtension(GroupedMessage message, Receipt held) {
        // An extension proves something only if the message was still held after the original lease would have ended.
        if (Math.min(held.extendedUntil, held.deleting) > held.unextendedEnd) {
            extensionChecks++;
        }
        if (message.receipts.stream().anyMatch(other -> follows(other, held) && other.answered < held.extendedUntil)) {
            violations.add("redelivered during an extended lease: " + message);
        }
    }

    /** The response to an earlier delivery can arrive late, so the order of the responses does not decide this. */
    private static boolean follows(Receipt other, Receipt held) {
        return other != held && (other.receiveCount >= held.receiveCount || other.asked > held.answered);
    }
}
