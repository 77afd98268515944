/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.remote;

import java.util.concurrent.CompletableFuture;

/** The proxy's view of one real consumer. It lasts at most as long as its link, and is used on the executor of its feed. */
final class Attachment {
    private final ProxyFeed feed;
    private final ProxyLink owner;
    private final long number;
    private int recalls;
    private long receivedMessages;
    private long receivedBytes;
    private ClientCredit limit = ClientCredit.NONE;
    private long lastHandedOver;
    private int unsettled;
    private boolean isAtEnd;
    private volatile boolean isQueueDeleted;

    Attachment(ProxyFeed feed, ProxyLink owner, long number) {
        this.feed = feed;
        this.owner = owner;
        this.number = number;
    }

    ProxyFeed feed() {
        return feed;
    }

    ProxyLink owner() {
        return owner;
    }

    long number() {
        return number;
    }

    /** Counts a delivery. Returns false if it was sent before a recall, which has taken it back. */
    boolean accept(int seenRecalls, int bytes) {
        if (seenRecalls != recalls) {
            return false;
        }
        receivedMessages++;
        receivedBytes += bytes;
        isAtEnd = false;
        return true;
    }

    /**
     * Tells the owner how much more it may deliver.
     *
     * @param isExact whether to do so even if the credit that the owner has left is close enough
     */
    void grant(ClientCredit wanted, boolean isExact) {
        var left = new ClientCredit(limit.messages() - receivedMessages, limit.bytes() - receivedBytes);
        var isCloseEnough = wanted.isEmpty()
                ? left.isEmpty()
                : !isExact
                        && left.messages() <= wanted.messages()
                        && 2 * left.messages() >= wanted.messages()
                        && left.bytes() <= 2 * wanted.bytes()
                        && 2 * left.bytes() >= wanted.bytes();
        if (!isCloseEnough) {
            limit = new ClientCredit(receivedMessages + wanted.messages(), receivedBytes + wanted.bytes());
            owner.link().send(new Frame.Credit(number, limit.messages(), limit.bytes()));
        }
    }

    /** Gives back the credit and every message that the client has not got. */
    void recall() {
        recalls++;
        receivedMessages = 0;
        receivedBytes = 0;
        limit = ClientCredit.NONE;
        owner.link().send(new Frame.Recall(number, lastHandedOver));
    }

    /** Closes the real consumer, and completes when the owner has done so or is unavailable. */
    CompletableFuture<Void> detach() {
        recall();
        owner.remove(this);
        return owner.call(call -> new Frame.Detach(call, number)).handle((done, failure) -> null);
    }

    void onHandedOver(long delivery) {
        lastHandedOver = delivery;
        unsettled++;
    }

    void onSettled() {
        unsettled--;
    }

    /** Returns whether the client has a message whose outcome is open. */
    boolean hasUnsettled() {
        return unsettled > 0;
    }

    void onEndOfQueue(int seenRecalls) {
        isAtEnd |= seenRecalls == recalls;
    }

    boolean isAtEnd() {
        return isAtEnd;
    }

    /** Records that the messages are gone with their queue, so that there is nothing to acknowledge. */
    void onQueueDeleted() {
        isQueueDeleted = true;
        lastHandedOver = 0;
    }

    boolean isQueueDeleted() {
        return isQueueDeleted;
    }
}
