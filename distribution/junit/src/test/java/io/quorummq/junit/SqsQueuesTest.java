/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.junit;

import static io.quorummq.junit.SqsUser.assertFails;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.http.ContentStreamProvider;
import software.amazon.awssdk.http.SdkHttpMethod;
import software.amazon.awssdk.http.SdkHttpRequest;
import software.amazon.awssdk.http.auth.aws.signer.AwsV4HttpSigner;
import software.amazon.awssdk.services.sqs.SqsClient;
import software.amazon.awssdk.services.sqs.model.ListMessageMoveTasksResultEntry;
import software.amazon.awssdk.services.sqs.model.ListQueuesResponse;
import software.amazon.awssdk.services.sqs.model.Message;
import software.amazon.awssdk.services.sqs.model.QueueDoesNotExistException;
import software.amazon.awssdk.services.sqs.model.QueueNameExistsException;
import software.amazon.awssdk.services.sqs.model.ResourceNotFoundException;

/** Manages queues through the SQS API, and tries the requests that it must reject. */
final class SqsQueuesTest {
    @RegisterExtension
    static final QuorumMqBroker broker = new QuorumMqBroker();

    @AutoClose
    private final SqsUser user = SqsUser.of(broker);

    private final SqsClient sqs = user.sqs();

    @Test
    void newQueueHasTheDefaultsOfSqsAndCanBeCreatedAgain() {
        var url = user.create("defaults");

        assertThat(url).isEqualTo(broker.sqsUrl() + "000000000000/defaults");
        assertThat(user.attributes(url))
                .containsAllEntriesOf(Map.of(
                        "QueueArn",
                        "arn:aws:sqs:eu-west-1:000000000000:defaults",
                        "VisibilityTimeout",
                        "30",
                        "MaximumMessageSize",
                        "1048576",
                        "MessageRetentionPeriod",
                        "345600",
                        "DelaySeconds",
                        "0",
                        "ReceiveMessageWaitTimeSeconds",
                        "0"));
        assertThat(user.create("defaults", "VisibilityTimeout", "30")).isEqualTo(url);
        assertThatThrownBy(() -> user.create("defaults", "VisibilityTimeout", "31"))
                .isInstanceOf(QueueNameExistsException.class);
        assertThatThrownBy(() -> user.send(url.replace("defaults", "Defaults"), "x"))
                .isInstanceOf(QueueDoesNotExistException.class);
        assertThat(user.create("Defaults")).isNotEqualTo(url);
    }

    @Test
    void attributesAndTagsReadBackAfterARestart() {
        var dead = user.create("kept-dead.fifo");
        var attributes = new String[] {
            "VisibilityTimeout",
            "0",
            "DelaySeconds",
            "900",
            "ContentBasedDeduplication",
            "true",
            "DeduplicationScope",
            "messageGroup",
            "FifoThroughputLimit",
            "perMessageGroupId",
            "RedrivePolicy",
            user.redrivePolicy(dead, 3),
            "RedriveAllowPolicy",
            "{\"redrivePermission\":\"allowAll\"}"
        };
        var url = user.create("kept.fifo", attributes);
        sqs.tagQueue(request -> request.queueUrl(url).tags(Map.of("team", "billing", "empty", "", "gone", "x")));
        sqs.untagQueue(request -> request.queueUrl(url).tagKeys("gone"));

        broker.restart();

        for (var i = 0; i < attributes.length; i += 2) {
            assertThat(user.attributes(url)).containsEntry(attributes[i], attributes[i + 1]);
        }
        assertThat(sqs.listQueueTags(request -> request.queueUrl(url)).tags())
                .isEqualTo(Map.of("team", "billing", "empty", ""));
        assertThat(sqs.listDeadLetterSourceQueues(request -> request.queueUrl(dead))
                        .queueUrls())
                .containsExactly(url);
        user.set(url, "RedrivePolicy", "");
        sqs.deleteQueue(request -> request.queueUrl(dead));
        assertFails("NonExistentQueue", "kept-dead.fifo", () -> user.attributes(dead));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
                    Policy                    | {}                              | UnsupportedOperation
                    KmsMasterKeyId            | alias/aws/sqs                   | UnsupportedOperation
                    SqsManagedSseEnabled      | true                            | UnsupportedOperation
                    RedriveAllowPolicy        | {"redrivePermission":"denyAll"} | UnsupportedOperation
                    VisibilityTimeout         | 43201                           | InvalidAttributeValue
                    RedrivePolicy             | {                               | InvalidAttributeValue
                    ContentBasedDeduplication | true                            | InvalidAttributeName
                    Color                     | red                             | InvalidAttributeName
                    """)
    void rejectedAttributeCreatesNothing(String name, String value, String code) {
        assertFails(code, name, () -> user.create("rejected", name, value));

        assertThat(sqs.listQueues(request -> request.queueNamePrefix("rejected"))
                        .queueUrls())
                .isEmpty();
    }

    @Test
    void listIsPagedAndItsUrlsWorkForAnyName() {
        Stream.of("page-b", "page-a", "Page-c").forEach(user::create);
        broker.cmq().createQueue("page-ü/1+1 %", Map.of()).join();

        var pages = sqs
                .listQueuesPaginator(request -> request.queueNamePrefix("page-").maxResults(2))
                .stream()
                .map(ListQueuesResponse::queueUrls)
                .toList();

        assertThat(pages).map(List::size).containsExactly(2, 1);
        assertThat(user.attributes(pages.getLast().getFirst()).get("QueueArn")).endsWith(":page-ü/1+1 %");
    }

    @Test
    void moveTaskReturnsDeadLettersAndCanBeCanceled() {
        var dead = user.create("moved-dead");
        var arn = user.attributes(dead).get("QueueArn");
        var url = user.create("moved", "RedrivePolicy", user.redrivePolicy(dead, 1));
        user.send(url, "again");
        user.setVisibility(url, user.next(url), 0);

        sqs.startMessageMoveTask(request -> request.sourceArn(arn));
        assertThat(user.next(url).body()).isEqualTo("again");
        await().until(() -> sqs.listMessageMoveTasks(request -> request.sourceArn(arn))
                .results()
                .getFirst()
                .status()
                .equals("COMPLETED"));

        IntStream.range(0, 100).forEach(_ -> user.send(dead, "slow"));
        var task = sqs.startMessageMoveTask(request -> request.sourceArn(arn)
                        .destinationArn(user.attributes(url).get("QueueArn"))
                        .maxNumberOfMessagesPerSecond(1))
                .taskHandle();
        assertFails(
                "InvalidParameterValue",
                "running task",
                () -> sqs.startMessageMoveTask(request -> request.sourceArn(arn)));
        sqs.cancelMessageMoveTask(request -> request.taskHandle(task));
        assertThat(sqs.listMessageMoveTasks(request -> request.sourceArn(arn).maxResults(10))
                        .results())
                .map(ListMessageMoveTasksResultEntry::status)
                .containsExactly("CANCELLED", "COMPLETED");
        assertThatThrownBy(() -> sqs.cancelMessageMoveTask(request -> request.taskHandle("none")))
                .isInstanceOf(ResourceNotFoundException.class);
        sqs.purgeQueue(request -> request.queueUrl(dead));
        assertThat(user.poll(dead)).isEmpty();
    }

    @Test
    void userHasOnlyItsTenantAndItsPermissions() throws Exception {
        var key = "keyOfTheTestUser";
        var ours = user.create("guarded");
        user.send(ours, "secret");
        rest("PUT", "tenants/acme", "{}");
        rest(
                "PUT",
                "users/AKIDacme",
                "{\"tenant\":\"acme\",\"roles\":[\"quorummq-full-access\"],\"secretKey\":\"" + key + "\"}");
        rest("PUT", "users/AKIDsender", "{\"roles\":[\"quorummq-send:guarded\"],\"secretKey\":\"" + key + "\"}");

        try (var acme = SqsUser.of(broker, "AKIDacme", key);
                var sender = SqsUser.of(broker, "AKIDsender", key)) {
            assertFails("NonExistentQueue", "guarded", () -> acme.poll(ours));
            assertThat(acme.poll(acme.create("guarded"))).isEmpty();
            assertThat(acme.sqs().listQueues().queueUrls())
                    .noneMatch(url -> url.contains("acme") || url.contains("defaults"));

            sender.send(
                    sender.sqs()
                            .getQueueUrl(request -> request.queueName("guarded"))
                            .queueUrl(),
                    "allowed");
            assertThat(sender.sqs().listQueues().queueUrls()).containsExactly(ours);
            var message = user.next(ours);
            var arn = user.attributes(ours).get("QueueArn");
            for (var denied : List.<ThrowingCallable>of(
                    () -> sender.poll(ours),
                    () -> sender.delete(ours, message),
                    () -> sender.setVisibility(ours, message, 0),
                    () -> sender.create("other"),
                    () -> sender.set(ours, "DelaySeconds", "1"),
                    () -> sender.sqs()
                            .tagQueue(request -> request.queueUrl(ours).tags(Map.of("a", "b"))),
                    () -> sender.sqs().purgeQueue(request -> request.queueUrl(ours)),
                    () -> sender.sqs().deleteQueue(request -> request.queueUrl(ours)),
                    () -> sender.sqs().startMessageMoveTask(request -> request.sourceArn(arn)))) {
                assertFails("AccessDenied", "permission", denied);
            }
        }
    }

    @Test
    void restCanUseTheSameAttributes() throws Exception {
        rest(
                "PUT",
                "queues/native",
                "{\"timedDeduplication\":true,\"lateDeletes\":true,\"visibilityTimeout\":0,\"tags\":{\"team\":\"billing\"}}");
        var url = user.create("native");
        var batch = "{\"deduplicationId\":\"d\",\"messages\":[{\"body\":\"a\"},{\"body\":\"b\"}]}";

        assertThat(rest("POST", "queues/native/batch-send", batch))
                .isEqualTo(rest("POST", "queues/native/batch-send", batch));

        assertThat(user.poll(url)).map(Message::body).containsExactly("a", "b");
        assertThat(sqs.listQueueTags(request -> request.queueUrl(url)).tags()).isEqualTo(Map.of("team", "billing"));
        assertThat(rest("GET", "queues/native", ""))
                .contains("\"lateDeletes\":true", "\"tags\":{\"team\":\"billing\"}");
    }

    private static String rest(String method, String path, String json) throws Exception {
        var login = Base64.getEncoder()
                .encodeToString((broker.secretId() + ":" + broker.secretKey()).getBytes(StandardCharsets.UTF_8));
        var request = HttpRequest.newBuilder(broker.sqsUrl().resolve("/api/v1/" + path))
                .method(method, HttpRequest.BodyPublishers.ofString(json))
                .header("Authorization", "Basic " + login)
                .header("Content-Type", "application/json");
        try (var http = HttpClient.newHttpClient()) {
            var response = http.send(request.build(), HttpResponse.BodyHandlers.ofString());
            assertThat(response.statusCode()).as(response.body()).isLessThan(300);
            return response.body();
        }
    }

    @Test
    void wrongKeysAndPoliciesAreRejected() {
        try (var wrong = SqsUser.of(broker, broker.secretId(), "wrong");
                var unknown = SqsUser.of(broker, "AKIDnobody", "wrong")) {
            assertFails("SignatureDoesNotMatch", "secret key", () -> wrong.create("never"));
            assertFails("InvalidClientTokenId", "access key", () -> unknown.create("never"));
        }
        assertFails(
                "UnsupportedOperation",
                "roles",
                () -> sqs.addPermission(request -> request.queueUrl("never").label("all")));
    }

    @Test
    void changedOldAndMalformedRequestsAreRejected() throws Exception {
        var now = Instant.now();
        var json = "{\"QueueNamePrefix\":\"none\"}";

        assertThat(post(json, json, now, "ListQueues")).isEqualTo("200 ");
        assertThat(post(json, "{}", now, "ListQueues")).isEqualTo("403 SignatureDoesNotMatch;Sender");
        assertThat(post(json, json, now, "DeleteQueue")).isEqualTo("403 SignatureDoesNotMatch;Sender");
        assertThat(post(json, json, now.minusSeconds(960), "ListQueues")).isEqualTo("403 SignatureDoesNotMatch;Sender");
        for (var malformed : List.of("", "[]", "{\"QueueNamePrefix\":1}", "{\"a\":" + "[".repeat(100_000))) {
            assertThat(post(malformed, malformed, now, "ListQueues")).isEqualTo("400 MalformedInput;Sender");
        }
        assertThat(post(json, " ".repeat(5 << 20), now, "ListQueues")).isEqualTo("400 InvalidParameterValue;Sender");
        assertThat(post(json, "Action=ListQueues", now, "")).isEqualTo("400 ");
    }

    /** Signs a ListQueues request, sends it with the given body and action, and returns the status and the error. */
    private static String post(String signedBody, String body, Instant time, String action) throws Exception {
        var uri = broker.sqsUrl().resolve("/000000000000/a%20b");
        var signed = AwsV4HttpSigner.create()
                .sign(request -> request.identity(AwsBasicCredentials.create(broker.secretId(), broker.secretKey()))
                        .request(SdkHttpRequest.builder()
                                .method(SdkHttpMethod.POST)
                                .uri(uri)
                                .putHeader("X-Amz-Target", "AmazonSQS.ListQueues")
                                .build())
                        .payload(ContentStreamProvider.fromUtf8String(signedBody))
                        .putProperty(AwsV4HttpSigner.SERVICE_SIGNING_NAME, "sqs")
                        .putProperty(AwsV4HttpSigner.REGION_NAME, "local")
                        .putProperty(AwsV4HttpSigner.SIGNING_CLOCK, Clock.fixed(time, ZoneOffset.UTC)));
        var request = HttpRequest.newBuilder(uri).POST(HttpRequest.BodyPublishers.ofString(body));
        signed.request().forEachHeader((name, values) -> {
            if (!Set.of("Host", "X-Amz-Target").contains(name)) {
                request.header(name, values.getFirst());
            }
        });
        if (!action.isEmpty()) {
            request.header("X-Amz-Target", "AmazonSQS." + action);
        }
        try (var http =
                HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            var response = http.send(request.build(), HttpResponse.BodyHandlers.discarding());
            return response.statusCode() + " "
                    + response.headers().firstValue("x-amzn-query-error").orElse("");
        }
    }
}
