/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.stomp;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorummq.core.artemis.engine.GatewayClient;
import io.quorummq.core.artemis.engine.SessionFuzzTarget;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

final class StompFuzzTest extends SessionFuzzTarget {
    @Override
    public String login() {
        return GatewayClient.CONNECT;
    }

    @Override
    public int acceptance() {
        return 'C';
    }

    @Override
    protected List<String> examples() {
        var subscribe = "SUBSCRIBE\nid:1\ndestination:q\nack:client\nselector:a LIKE '%b'\n\n\0";
        var send = "SEND\ndestination:q\na:b\ncontent-length:2\nreceipt:r\n\nhi\0";
        return List.of(
                subscribe + send + "NACK\nid:1\n\n\0UNSUBSCRIBE\nid:1\n\n\0DISCONNECT\nreceipt:d\n\n\0",
                "BEGIN\ntransaction:t\n\n\0SEND\ndestination:q\ntransaction:t\nexpires:1\npriority:9\n\nx\0"
                        + "ACK\nid:1\ntransaction:t\n\n\0COMMIT\ntransaction:t\n\n\0ABORT\ntransaction:t\n\n\0",
                "SEND\nno colon\n\n\0",
                "SUBSCRIBE\nid:2\ndestination:t.#\nsubscription-type:MULTICAST\ndurable-subscription-name:s\n\n\0");
    }

    /** The second frame races with the cleanup of the connection. */
    @Test
    void frameAfterDisconnectLeavesNoSession() throws IOException {
        for (var attempt = 0; attempt < 100; attempt++) {
            check("DISCONNECT\n\n\0UNSUBSCRIBE\nid:1\n\n\0".getBytes(UTF_8));
        }
    }
}
