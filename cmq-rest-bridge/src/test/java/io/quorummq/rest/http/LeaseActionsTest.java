/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the parameters and responses of the lease actions over real HTTP. */
final class LeaseActionsTest {
    private static final long NOON = CmqFixture.NOON.getEpochSecond();

    private final CmqFixture fixture = new CmqFixture();
    private final CmqCaller cmq = fixture.caller();

    @BeforeEach
    void createQueue() {
        cmq.call("CreateQueue", "queueName", "orders");
        call("SendMessage", "msgBody", "job");
    }

    @AfterEach
    void close() {
        fixture.close();
    }

    @Test
    void receiveAndExtensionChooseTheVisibilityTimeout() {
        var received = call("ReceiveMessage", "visibilityTimeout", "100");
        var handle = String.valueOf(received.get("receiptHandle"));
        fixture.clock.advance(Duration.ofSeconds(90));

        assertThat(received).containsEntry("nextVisibleTime", NOON + 100);
        assertThat(call("ExtendLease", "receiptHandle", handle)).containsEntry("nextVisibleTime", NOON + 90 + 30);
        assertThat(call("ExtendLease", "receiptHandle", handle, "visibilityTimeout", "500"))
                .containsEntry("nextVisibleTime", NOON + 90 + 500);
    }

    @Test
    void releasedMessageIsRedeliveredAfterItsDelay() {
        assertThat(call("ReleaseMessage", "receiptHandle", receive(), "delaySeconds", "5"))
                .containsEntry("code", 0L);

        assertThat(call("ReceiveMessage")).containsEntry("code", 7000L);
        fixture.clock.advance(Duration.ofSeconds(5));
        assertThat(call("ReceiveMessage")).containsEntry("dequeueCount", 2L);
    }

    @Test
    void batchesListInvalidHandlesAndAcceptRepeatedOnes() {
        var handle = receive();

        var extended = call("BatchExtendLease", "receiptHandle.1", "7", "receiptHandle.2", handle);
        var released = call("BatchReleaseMessage", "receiptHandle.1", handle, "receiptHandle.2", "0" + handle);

        assertThat(extended)
                .containsEntry("code", 6010L)
                .containsEntry("nextVisibleTime", NOON + 30)
                .containsEntry(
                        "errorList",
                        List.of(Map.of(
                                "code", 4430L, "message", "(10260)receipt handle is invalid", "receiptHandle", "7")));
        assertThat(released).containsEntry("code", 0L);
        assertThat(call("BatchExtendLease", "receiptHandle.1", handle))
                .containsEntry("code", 6020L)
                .doesNotContainKey("nextVisibleTime");
    }

    @Test
    void reasonMustBeOneShortLine() {
        var handle = receive();

        for (var reason : List.of("a\tb", "a\nb", "a" + (char) 0x2028, "x".repeat(201))) {
            assertThat(call("DeadLetterMessage", "receiptHandle", handle, "reason", reason))
                    .extractingByKey("message")
                    .asString()
                    .startsWith("(10350)parameter reason");
        }
    }

    private String receive() {
        return String.valueOf(call("ReceiveMessage").get("receiptHandle"));
    }

    private Map<String, Object> call(String action, String... parameters) {
        return cmq.call(
                action,
                Stream.concat(Stream.of("queueName", "orders"), Stream.of(parameters))
                        .toArray(String[]::new));
    }
}
