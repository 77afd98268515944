/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.load;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.torture.history.ChecksummedBody;
import io.quorummq.torture.history.ClientHistory;
import io.quorummq.torture.history.GuaranteeViolation;
import io.quorummq.torture.history.SendDescriptor;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class PushEndpointTest {
    private static final String MESSAGE = "http.news.s1-0";

    private final ManualClock clock = new ManualClock();
    private final ClientHistory history = new ClientHistory(clock);
    private final ConsumerControl shift =
            new ConsumerControl(new LoadWorkerGroup(clock, Duration.ofSeconds(30)), clock);
    private final LoadRecorders witness =
            new LoadRecorders(history, new OutageTracker(clock), new RecentClientFailures(), clock);
    private final PushEndpoint endpoint = new PushEndpoint(URI.create("http://127.0.0.1:8080"), shift, witness);

    @BeforeEach
    void publish() throws Exception {
        endpoint.open();
        var copy = SendDescriptor.plain(LoadSubscription.PUSH_FAILING.copyOf("http.news.s1"), 0);
        history.sending(copy);
        history.acknowledged(copy.name());
    }

    @AfterEach
    void close() {
        endpoint.close();
    }

    @Test
    void repeatedPushAfterLostResponseIsNotViolation() throws Exception {
        assertThat(push()).isEqualTo(204);
        assertThat(push()).isEqualTo(204);

        assertThat(history.check().isValid()).isTrue();
    }

    @Test
    void messageRejectedByFailingEndpointDoesNotCountAsReceived() throws Exception {
        endpoint.failing(true);

        assertThat(push()).isEqualTo(503);

        assertThat(history.check().count(GuaranteeViolation.LOST)).isEqualTo(1);
    }

    private int push() throws Exception {
        var request = HttpRequest.newBuilder(URI.create(endpoint.urlOf(LoadSubscription.PUSH_FAILING)))
                .POST(BodyPublishers.ofString(ChecksummedBody.of(MESSAGE, 100)))
                .build();
        return HttpClient.newHttpClient()
                .send(request, BodyHandlers.discarding())
                .statusCode();
    }
}
