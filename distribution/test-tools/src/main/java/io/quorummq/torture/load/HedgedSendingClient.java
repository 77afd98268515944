/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.load;

import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Sends the messages of the fault-injection test over several connections, so that a send
 * without a prompt response is retried while it is still in flight.
 */
final class HedgedSendingClient implements SendingClient {
    private final HedgedCaller<SendingClient> connections;
    private final TemporaryClientGroup guests;
    private @Nullable String last;
    private boolean isServed;

    HedgedSendingClient(List<SendingClient> connections, TemporaryClientGroup guests) {
        this.connections = new HedgedCaller<>(connections, SendingClient::recover, SendingClient::close);
        this.guests = guests;
    }

    @Override
    public void sendOnce(String body, String id) throws Exception {
        if (id.equals(last)) {
            guests.repeated();
        }
        last = id;
        hedge(connection -> connection.sendOnce(body, id));
        if (!isServed && connections.areConnected()) {
            isServed = true;
            guests.served();
        }
    }

    @Override
    public void send(String body, Duration delay) throws Exception {
        hedge(connection -> connection.send(body, delay));
    }

    @Override
    public void sendAtomically(List<String> bodies, Duration delay, Runnable beforeCommit) throws Exception {
        hedge(connection -> connection.sendAtomically(bodies, delay, beforeCommit));
    }

    private void hedge(Send send) throws Exception {
        connections.call(connection -> {
            send.by(connection);
            return true;
        });
    }

    /** Does nothing, because each connection has already recovered on its own. */
    @Override
    public void recover() {}

    @Override
    public void close() {
        connections.close();
    }

    private interface Send {
        void by(SendingClient connection) throws Exception;
    }
}
