/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.protocol.amqp;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.core.artemis.engine.TestEngine;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import org.apache.qpid.proton.amqp.messaging.Accepted;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that the bare message arrives byte for byte, although the broker changes its header and annotations (AMQP 1.0, 3.2). */
final class BareMessageTest {
    private static final HexFormat HEX = HexFormat.of();

    /** Proton would encode the list and the map with 32-bit sizes, and the long number in one byte. */
    private static final String PROPERTIES = "005373c00a03a102696440a1026d65";

    private static final String APPLICATION_PROPERTIES = "005374c11104a1016e810000000000000001a1017543";
    private static final String BODY = "005377a10568656c6c6f";
    private static final String DURABLE = "005370c0020141";

    /** The annotation x-opt-delivery-delay, with 100 ms. */
    private static final String DELAYED =
            "005372c11902a314" + HEX.formatHex("x-opt-delivery-delay".getBytes(StandardCharsets.US_ASCII)) + "5564";

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void sectionsKeepTheirEncoding(boolean isPaging, @TempDir Path home) throws Exception {
        try (var engine = TestEngine.with(home, isPaging ? TestEngine.PAGING : "");
                var client = new RawAmqpClient(engine)) {
            var receiver = client.openReceiver("signed");
            for (var head : List.of("", DURABLE, DELAYED, DURABLE + DELAYED)) {
                for (var sections : List.of(PROPERTIES, APPLICATION_PROPERTIES, PROPERTIES + APPLICATION_PROPERTIES)) {
                    client.send("signed", HEX.parseHex(head + sections + BODY));

                    var delivery = client.receive(receiver);

                    assertThat(HEX.formatHex((byte[]) delivery.getContext()))
                            .as(head)
                            .endsWith(sections + BODY);
                    delivery.disposition(Accepted.getInstance());
                    delivery.settle();
                }
            }
        }
    }
}
