/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how the REST API treats paths, parameters, bodies and waiting receives. */
final class RestRequestsTest {
    private static CmqFixture fixture;
    private static RestCaller rest;

    @BeforeAll
    static void start() {
        fixture = new CmqFixture(Map.of("max-request-bytes", "20000", "max-header-bytes", "8192"));
        rest = new RestCaller(fixture.server);
        rest.call("PUT /queues/orders", "{\"maxMessageBytes\": 1024}").expect(201);
    }

    @AfterAll
    static void stop() {
        fixture.close();
    }

    @Test
    void rawBodyIsTheMessageEvenIfItLooksLikeAnEnvelope() {
        var envelope = "{\"messages\":[{\"body\":\"inner\"}]}";
        rest.call("PUT /queues/raw").expect(201);

        rest.call("POST /queues/raw/messages", "a=b+c%20ü", "Content-Type", "application/x-www-form-urlencoded")
                .expect(201);
        rest.call("POST /queues/raw/messages", envelope, "Content-Type", "application/json")
                .expect(201);

        var received = rest.call("POST /queues/raw/receive?maxMessages=16").objects("messages");
        assertThat(received).extracting(message -> message.get("body")).containsExactly("a=b+c%20ü", envelope);
        assertThat(received.get(0)).doesNotContainKeys("contentType", "bodyEncoding");
        assertThat(rest.call("POST /queues/raw/receive").objects("messages")).isEmpty();
        rest.call("POST /queues/raw/receive-raw").expect(204);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            POST /queues/orders/receive?wait=1                     |   | Unknown query parameter wait (allowed: waitSeconds,
            POST /queues/orders/receive?waitSeconds=99             |   | out of range (waitSeconds=99, allowed: 0 to 30)
            POST /queues/orders/receive?waitSeconds=numOfMsg       |   | wrong type or format (waitSeconds=numOfMsg)
            POST /queues/orders/receive?maxMessages=1001           |   | (maxMessages=1001
            POST /queues/orders/receive?maxMessages=1&maxMessages=2 |  | allowed: one value
            POST /queues/orders/receive                | waitSeconds=5 | must be one JSON object
            POST /queues/orders/receive           | {"maxMessages": 5} | It must be given as a query parameter
            POST /queues/orders/discard?reason=x                   |   | It must be given as a member of the JSON body
            POST /queues/orders/messages                           |   | must not be empty
            POST /queues/orders/messages?deduplicationId=          | a | (deduplicationId=, allowed: a value that is not empty)
            POST /queues/orders/messages?SecretId=AKIDother        | a | Unknown query parameter SecretId
            POST /queues/orders/messages?deduplicationId=%ff       | a | percent-encoded UTF-8
            POST /queues/orders/rewind                             |   | missing (startTime)
            GET /queues?cursor=!                                   |   | the nextCursor of a previous response
            POST /queues/orders/batch-send | []                                          | must be one JSON object
            POST /queues/orders/batch-send | {"messages": [{"body": "a"}]} x             | must be one JSON object
            POST /queues/orders/batch-send | {"messages": []}                            | at least one element
            POST /queues/orders/batch-send | {"messages": [null, {"body": "a"}]}         | null is not allowed in an array
            POST /queues/orders/batch-send | {"messages": [{"body": "a", "body": "b"}]}  | repeated member
            POST /queues/orders/batch-send | {"messages": [{"body": "\\ud800"}]}         | unpaired surrogate
            POST /queues/orders/batch-send | {"messages": [{"body": "a"}, {"body": 1}]}  | (messages[1].body=1, allowed: a string)
            POST /queues/orders/batch-send | {"messages": [{"body": "a", "ttl": 1}]}     | Unknown member messages[0].ttl
            POST /queues/orders/batch-send | {"messages": [{"body": "a", "priority": 1.5}]}        | allowed: a whole number
            POST /queues/orders/batch-send | {"messages": [{"body": "a", "properties": {"p": []}}]} | messages[0].properties.p
            POST /queues/orders/batch-send | {"messages": [{"body": "a"}, {"body": "b", "type": "a\\r\\nX: y"}]} | (messages[1].type=a??X
            POST /queues/orders/batch-send | {"messages": [{"body": "a", "properties": {"_AMQ_x": 1}}]} | (messages[0].properties
            POST /queues/orders/batch-send | {"messages": [{"body": "!", "bodyEncoding": "base64"}]} | because bodyEncoding is base64
            POST /queues/orders/discard    | {"messageIds": []}                          | at least one element
            POST /queues/orders/discard    | {"reason": ""}                              | not empty
            PATCH /queues/orders           | {"maxMessageBytes": 1}                      | (maxMessageBytes=1
            PATCH /queues/orders           | {"deadLetterPolicy": {"maxAgeSeconds": 9}}  | deadLetterPolicy.queue=missing
            PATCH /topics/t/subscriptions/s | {"signatureKey": "none"}                   | null to remove
            """)
    void invalidRequestIsExplainedAndStoresNothing(String request, String body, String detail) {
        assertThat(rest.call(request, body == null ? "" : body).problem(400, "invalid-request"))
                .contains(detail);
        assertOrdersIsEmpty();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            messages   | QMQ-Corelation-Id  | 1      | Unknown header QMQ-Corelation-Id
            messages   | QMQ-Correlation-Id | 100%   | (QMQ-Correlation-Id=100%, allowed: percent-encoded
            messages   | QMQ-Type           | a%0D%0AX:y | (QMQ-Type=a??X
            messages   | QMQ-Priority       | high   | (QMQ-Priority=high
            messages   | QMQ-Properties     | {"JMSType":"a"} | (QMQ-Properties
            messages   | QMQ-Properties     | [1]    | (QMQ-Properties
            batch-send | QMQ-Group-Id       | a      | Unknown header QMQ-Group-Id
            """)
    void invalidHeaderIsExplainedAndStoresNothing(String operation, String header, String value, String detail) {
        var response =
                rest.call("POST /queues/orders/" + operation, "{\"messages\": [{\"body\": \"a\"}]}", header, value);

        assertThat(response.problem(400, "invalid-request")).contains(detail);
        assertOrdersIsEmpty();
    }

    @Test
    void sendIgnoresIfMatch() throws Exception {
        rest.call("PUT /queues/conditional", "{}");
        for (var operation : List.of("messages", "batch-send")) {
            var response = rest.call(
                    "POST /queues/conditional/" + operation,
                    "{\"messages\": [{\"body\": \"a\"}]}",
                    "If-Match",
                    "\"any\"");

            assertThat(response.status()).isBetween(200, 201);
        }
    }

    @Test
    void headersThatWouldBeIgnoredAreRejected() throws Exception {
        rest.call("DELETE /queues/orders", "", "If-Match", "\"nope\"").problem(412, "precondition-failed");
        var chunks = "Transfer-Encoding: gzip, chunked\r\n\r\n1\r\nx\r\n0\r\n\r\n";
        assertThat(RawHttp.exchange(fixture, rest.head("POST /queues/orders/messages") + chunks))
                .contains("HTTP/1.1 501", "not-implemented");
        assertThat(RawHttp.exchange(fixture, rest.head("GET /queues") + "Content-Encoding: br\r\n\r\n"))
                .contains("HTTP/1.1 415", "Accept-Encoding: identity");
        assertThat(RawHttp.exchange(fixture, rest.head("GET /queues") + "Content-Encoding: identity\r\n\r\n"))
                .startsWith("HTTP/1.1 200");
        assertThat(RawHttp.exchange(fixture, rest.head("POST /queues") + "\r\n"))
                .contains("Allow: GET, HEAD");
        rest.call("GET /queues/" + "x".repeat(9000)).problem(414, "uri-too-long");
        assertOrdersIsEmpty();
    }

    @Test
    void errorsHaveTheirOwnStatusAndType() throws Exception {
        rest.call("GET /queues/missing").problem(404, "queue-not-found");
        rest.call("PUT /queues/orders").problem(409, "already-exists");
        rest.call("DELETE /queues/orders/leases/1").problem(410, "lease-ended");
        rest.call("POST /queues/orders/messages", "x".repeat(2000)).problem(413, "too-large");
        rest.call("POST /queues/orders/messages", "x".repeat(30_000)).problem(413, "too-large");
        rest.call("POST /queues/orders/messages", "x", "Content-Encoding", "gzip")
                .problem(415, "unsupported-encoding");
        rest.call("GET /queues", "", "Cookie", "x".repeat(9000)).problem(431, "headers-too-large");
        for (var path : List.of("", "/", "/nothing", "/queues/", "/queues/orders/", "/queues//orders")) {
            rest.call("GET " + path).problem(404, "not-found");
        }
        var get = rest.call("GET /queues/orders/receive");
        get.problem(405, "method-not-allowed");
        assertThat(get.header("Allow")).contains("POST").doesNotContain("GET");
        assertThat(RawHttp.exchange(fixture, rest.head("POST /queues/orders/messages") + "Content-Length: x\r\n\r\n"))
                .startsWith("HTTP/1.1 400")
                .contains("application/problem+json");
        assertOrdersIsEmpty();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/queues/other/../orders/messages",
                "/queues/./orders/messages",
                "/queues/other/%2E%2E/orders/messages",
                "/queues/other%2F..%2Forders/messages",
                "/queues/orders%2Fmessages",
                "/queues/orders;a=b/messages",
                "/queues;a=b/orders/messages",
                "/queues/%256Frders/messages",
                "/queues/%u006Frders/messages",
                "/queues/%C1%AFrders/messages",
                "/queues/orders%/messages",
                "/queues/orders%00/messages",
                "/queues/orders/messages#x",
                "/queues/orders\\messages"
            })
    void noOtherSpellingOfAPathReachesTheQueue(String path) throws Exception {
        var response = RawHttp.exchange(fixture, rest.head("POST " + path) + "Content-Length: 1\r\n\r\nx");

        assertThat(response).matches("(?s)HTTP/1.1 40[045].*application/problem\\+json.*");
        assertOrdersIsEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"/v2%2Findex.php", "/v2/%2e%2e/v2/index.php", "//v2/index.php", "/api%2Fv1/queues"})
    void ambiguousPathsOutsideTheRestApiAreStillBadRequests(String path) throws Exception {
        var response = RawHttp.exchange(fixture, "GET", "localhost", path, "");

        assertThat(response).startsWith("HTTP/1.1 400");
        assertThat(RawHttp.body(response)).isEmpty();
    }

    @Test
    void pagesNeitherSkipNorRepeatWhileQueuesComeAndGo() {
        var lasting = List.of("Page-c", "Page-e", "page-b", "page-d", "page-f");
        Stream.concat(lasting.stream(), Stream.of("Page-a", "Page-b0"))
                .forEach(name -> rest.call("PUT /queues/" + name).expect(201));
        var seen = new ArrayList<Object>();

        var cursor = "";
        for (var round = 0; cursor != null; round++) {
            var page = rest.call("GET /queues?search=page-&limit=2" + cursor);
            page.objects("queues").forEach(queue -> seen.add(queue.get("name")));
            cursor = page.json().containsKey("nextCursor")
                    ? "&cursor=" + page.json().get("nextCursor")
                    : null;
            if (round == 0) {
                seen.forEach(name -> rest.call("DELETE /queues/" + name).expect(204));
            } else {
                rest.call("PUT /queues/Page-a" + round).expect(201);
            }
        }

        assertThat(seen.subList(2, seen.size())).isEqualTo(lasting);
    }

    @Test
    void longPollReturnsTheFirstMessageAndEndsWhenItsClientLeaves() throws Exception {
        rest.call("PUT /queues/polled").expect(201);
        try (var leaving = RawHttp.connect(fixture)) {
            var head = rest.head("POST /queues/polled/receive?waitSeconds=30") + "\r\n";
            leaving.getOutputStream().write(head.getBytes(UTF_8));
            await().until(() -> fixture.broker.waiters("polled") == 1);
        }
        await().until(() -> fixture.broker.waiters("polled") == 0);
        var waiting = rest.start("POST /queues/polled/receive-raw?waitSeconds=30", new byte[0]);
        await().until(() -> fixture.broker.waiters("polled") == 1);

        rest.call("POST /queues/polled/messages", "<script>alert(1)</script>").expect(201);

        var received = waiting.join().expect(200);
        assertThat(received.text()).isEqualTo("<script>alert(1)</script>");
        assertThat(received.header("QMQ-Receive-Count")).isEqualTo("1");
        assertThat(received.header("Content-Security-Policy")).startsWith("sandbox;");
        assertThat(received.header("X-Content-Type-Options")).isEqualTo("nosniff");
        assertThat(received.header("Content-Disposition")).isEqualTo("attachment");
    }

    @Test
    void followerForwardsAndTellsALostLeaderFromAMissingOne() {
        try (var nodes = new TwoNodeFixture(Map.of("leader-wait-seconds", "0", "gateway-errors", "true"))) {
            var follower = new RestCaller(nodes.second.server);
            follower.call("PUT /queues/q").expect(201);
            follower.call("POST /queues/q/messages", "hello").expect(201);
            follower.call("PUT /queues/q").problem(409, "already-exists");
            assertThat(follower.call("POST /queues/q/receive-raw").text()).isEqualTo("hello");

            nodes.setLink((request, to) -> CompletableFuture.failedFuture(new IOException("connection reset")));
            var lost = follower.call("POST /queues/q/messages", "hello");
            nodes.setLeader(null);
            var missing = follower.call("POST /queues/q/messages", "hello");

            assertThat(lost.problem(504, "outcome-unknown")).contains("may or may not have taken effect");
            assertThat(lost.header("Retry-After")).isEmpty();
            assertThat(missing.problem(503, "unavailable")).contains("nothing was done");
            assertThat(missing.header("Retry-After")).isEqualTo("1");
        }
    }

    @Test
    void wrongKeysAreChallengedAndThenThrottled() {
        var guesser = new RestCaller(fixture.server, "guesser:key");
        for (var i = 0; i < 5; i++) {
            var response = guesser.call("GET /queues");
            response.problem(401, "unauthenticated");
            assertThat(response.header("WWW-Authenticate")).startsWith("Basic realm=");
        }

        var throttled = guesser.call("GET /queues");

        throttled.problem(429, "too-many-failed-logins");
        assertThat(throttled.header("Retry-After")).isEqualTo("60");
        assertOrdersIsEmpty();
    }

    @Test
    void guessesDoNotLockOutTheRightKeyAtTheSameAddress() {
        for (var i = 0; i < 5; i++) {
            new RestCaller(fixture.server, CmqFixture.CREDENTIAL.secretId() + ":guess" + i)
                    .call("GET /queues")
                    .problem(401, "unauthenticated");
        }

        assertOrdersIsEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "Origin, https://evil.example",
        "Origin, null",
        "Origin, http://127.0.0.1:1",
        "Referer, https://evil.example/127.0.0.1",
        "Sec-Fetch-Site, cross-site",
        "Sec-Fetch-Site, same-site"
    })
    void pageOnAnotherSiteCannotSendWithCachedCredentials(String header, String value) {
        var response = rest.call("POST /queues/orders/messages", "x", header, value);
        var preflight = rest.call("OPTIONS /queues/orders/messages", "", header, value);

        response.problem(403, "cross-site-request");
        assertThat(preflight.header("Access-Control-Allow-Origin")).isEmpty();
        rest.call("GET /queues", "", "Origin", "http://" + rest.host(), "Sec-Fetch-Site", "same-origin")
                .expect(200);
        assertOrdersIsEmpty();
    }

    private static void assertOrdersIsEmpty() {
        assertThat(rest.call("GET /queues/orders").json()).containsEntry("visibleMessages", 0);
    }
}
