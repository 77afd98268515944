/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.message.output;

import java.util.concurrent.atomic.AtomicInteger;
import org.apache.activemq.artemis.core.protocol.core.CoreRemotingConnection;
import org.apache.activemq.artemis.core.server.ServerConsumer;
import org.apache.activemq.artemis.core.server.impl.ServerConsumerImpl;
import org.apache.activemq.artemis.spi.core.protocol.RemotingConnection;
import org.apache.activemq.artemis.spi.core.remoting.ReadyListener;
import org.jspecify.annotations.Nullable;

/**
 * Pauses the stream of a large message to a core consumer by borrowing the consumer's credit, because Artemis checks nothing
 * else between the chunks.
 */
public final class CoreCredit implements ReadyListener {
    private static final String ATTACHMENT = "quorummq-borrowed-credit";

    /** Replaces the credit -1, with which Artemis would keep no count that can be borrowed. It is never used up. */
    private static final int UNLIMITED = (1 << 29) + 1;

    private final ServerConsumer consumer;
    private final AtomicInteger borrowed = new AtomicInteger();

    private CoreCredit(ServerConsumer consumer) {
        this.consumer = consumer;
    }

    /** Returns the credit to grant for what a client has sent. */
    public static int granted(RemotingConnection connection, int credit) {
        return credit == -1 && connection instanceof CoreRemotingConnection ? UNLIMITED : credit;
    }

    /** Returns the credit that a packet takes. */
    public static int charged(ServerConsumer consumer, int bytes) {
        var available = availableTo(consumer);
        return available != null && available.get() == UNLIMITED ? 0 : bytes;
    }

    /** Holds back the next chunk until the connection has room for it. */
    public static void pauseUnlessAdmitted(ServerConsumer consumer, ConnectionOutput output) {
        var available = availableTo(consumer);
        if (available == null || output.hasRoom(consumer)) {
            return;
        }
        var credit = consumer.getAttachment(ATTACHMENT) instanceof CoreCredit known ? known : new CoreCredit(consumer);
        consumer.addAttachment(ATTACHMENT, credit);
        credit.borrowed.addAndGet(available.getAndSet(0));
        if (output.admits(consumer, ConnectionOutput.WINDOW_BYTES_MAX, credit)) {
            credit.giveBack();
        }
    }

    /** Returns the borrowed credit of a consumer that has been closed, which its successor may inherit. */
    public static void restore(ServerConsumer consumer) {
        if (consumer.getAttachment(ATTACHMENT) instanceof CoreCredit credit) {
            credit.giveBack();
        }
    }

    @Override
    public void readyForWriting() {
        giveBack();
        consumer.promptDelivery();
    }

    private void giveBack() {
        var available = availableTo(consumer);
        if (available != null) {
            available.addAndGet(borrowed.getAndSet(0));
        }
    }

    private static @Nullable AtomicInteger availableTo(ServerConsumer consumer) {
        return consumer instanceof ServerConsumerImpl known ? known.getAvailableCredits() : null;
    }
}
