/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.jms;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;

/** A proxy between clients and a broker that cuts their connections, as a node failure would. */
final class CuttingProxy implements AutoCloseable {
    /** The start of an AMQP body whose value is a {@code declare}, which begins a transaction. */
    private static final String DECLARE = "\0Sw\0S1";

    private final ServerSocket entrance = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final List<Socket> ends = new CopyOnWriteArrayList<>();
    private final List<Socket> unanswered = new CopyOnWriteArrayList<>();
    private final AtomicBoolean cutsAtDeclare = new AtomicBoolean();
    private final CountDownLatch secondCut = new CountDownLatch(1);

    CuttingProxy(int target) throws IOException {
        inBackground(() -> accept(target));
    }

    int port() {
        return entrance.getLocalPort();
    }

    /** Cuts all connections now and again at the next {@code declare}, and returns after the second cut. */
    void cutTwice() throws IOException, InterruptedException {
        cutsAtDeclare.set(true);
        cut();
        secondCut.await();
    }

    /** Discards everything that the broker sends on the current connections from now on. */
    void dropResponses() {
        unanswered.addAll(ends);
    }

    private void accept(int target) throws IOException {
        while (true) {
            var client = entrance.accept();
            var broker = new Socket(InetAddress.getLoopbackAddress(), target);
            ends.addAll(List.of(client, broker));
            inBackground(() -> carry(client, broker));
            inBackground(() -> respond(broker, client));
        }
    }

    private void carry(Socket client, Socket broker) throws IOException {
        var bytes = new byte[64 << 10];
        for (int count; (count = client.getInputStream().read(bytes)) > 0; ) {
            if (new String(bytes, 0, count, ISO_8859_1).contains(DECLARE) && cutsAtDeclare.getAndSet(false)) {
                cut();
                secondCut.countDown();
                return;
            }
            broker.getOutputStream().write(bytes, 0, count);
        }
    }

    private void respond(Socket broker, Socket client) throws IOException {
        var bytes = new byte[64 << 10];
        for (int count; (count = broker.getInputStream().read(bytes)) > 0; ) {
            if (!unanswered.contains(client)) {
                client.getOutputStream().write(bytes, 0, count);
            }
        }
    }

    void cut() throws IOException {
        for (var end : ends) {
            end.close();
        }
    }

    @Override
    public void close() throws IOException {
        entrance.close();
        cut();
    }

    private static void inBackground(Work work) {
        var thread = new Thread(() -> {
            try {
                work.run();
            } catch (IOException cut) {
                // This is expected when the connection is cut.
            }
        });
        thread.setDaemon(true);
        thread.start();
    }

    private interface Work {
        void run() throws IOException;
    }
}
