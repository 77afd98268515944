/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node;

import static io.quorummq.cli.ShardedCluster.PATIENCE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorummq.cli.ShardedCluster;
import io.quorummq.cli.SpreadTenant;
import io.quorummq.cmqclient.CmqClient;
import io.quorummq.cmqclient.ResponseRow;
import io.quorummq.core.CmqError;
import io.quorummq.core.credential.Credential;
import io.quorummq.core.message.QueueName;
import io.quorummq.core.queue.QueueRecord;
import io.quorummq.core.tenant.NameRange;
import io.quorummq.core.tenant.NameRanges;
import io.quorummq.core.tenant.TenantName;
import io.quorummq.localcluster.BrokerXmlEditor;
import io.quorummq.push.TestEndpoint;
import io.quorummq.rest.action.NativeRequests;
import io.quorummq.rest.action.Reply;
import io.quorummq.rest.json.JsonValues;
import jakarta.jms.JMSException;
import jakarta.jms.Session;
import java.io.IOException;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that CMQ and REST callers do not notice that their tenant is on three shards. Names that begin with {@code mz}
 * are on shard 2, the other names that begin with {@code m} on shard 1, and the rest on shard 0.
 */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class SpreadCmqTest {
    private static final TenantName ACME = new TenantName("acme");
    private static final Credential USER = new Credential("AKIDacme", "keyOfTheTestUser").withTenant("acme");

    private ShardedCluster cluster;
    private CmqClient cmq;
    private TwoRouters routers;

    @BeforeAll
    void start(@TempDir Path directory) throws IOException {
        cluster = new ShardedCluster(directory, 1, 1);
        new BrokerXmlEditor(cluster.home("n1").directory())
                .replace(Pattern.quote("${quorummq.push.allowed.networks:}"), "127.0.0.1");
        cluster.start("n1");
        cluster.command("tenant", "create", "acme");
        new BrokerXmlEditor(cluster.home("n1").directory())
                .replace(
                        "</addresses>",
                        "<address name='acme.mz-xml'><anycast><queue name='acme.m-xml'/></anycast></address>$0");
        cluster.stop("n1");
        cluster.start("n1");
        cluster.command(
                "credential",
                "add",
                USER.secretId(),
                "--secret-key=keyOfTheTestUser",
                "--tenant=acme",
                "--role=quorummq-full-access");
        cmq = CmqClient.blocking(node().cmqEndpoints().get(0), USER, InstantSource.system(), new SecureRandom());

        create("mz-old-dead", "a-old-copy");
        call("CreateQueue queueName=a-old-source deadLetterQueueName=mz-old-dead policy=0 maxReceiveCount=5");
        call("CreateTopic topicName=m-old-topic");
        subscribe("m-old-topic", "a-old-copy");
        SpreadTenant.splitOff(cluster, "acme", "m");
        SpreadTenant.splitOff(cluster, "acme", "mz");
        routers = new TwoRouters(node(), 3, node().assembly().layout().current()::rangesOf);
    }

    @AfterEach
    void restoreShards() {
        routers.unavailable.clear();
    }

    @AfterAll
    void close() {
        try {
            Stream.ofNullable(routers).forEach(TwoRouters::close);
            Stream.ofNullable(cmq).forEach(CmqClient::close);
        } finally {
            cluster.close();
        }
    }

    @Test
    void nativeRequestNeedsTheExactNameOfAQueueOnAnotherShard() {
        create("mz-exact");
        var create = "CreateQueue queueName=a-exact policy=0 maxReceiveCount=1 deadLetterQueueName=MZ-EXACT";

        assertRejected(create + " " + NativeRequests.MARK + "=1", CmqError.DEAD_LETTER_QUEUE_NOT_FOUND);
        call(create);
    }

    @Test
    void sqsListsAndLinksTheQueuesOfAllShards() {
        var policy = "{\\\"deadLetterTargetArn\\\":\\\"arn:aws:sqs:::mz-sqs\\\",\\\"maxReceiveCount\\\":2}";
        create("mz-sqs", "ms-sqs");
        call("SqsCreateQueue queueName=m-sqs SqsRequest={\"Attributes\":{\"RedrivePolicy\":\"" + policy + "\"}}");
        var urls = new ArrayList<String>();

        for (var token = ""; token != null; ) {
            var page = call("SqsListQueues SqsRequest={\"QueueNamePrefix\":\"m\",\"MaxResults\":2,\"NextToken\":\""
                            + token + "\"}")
                    .members();
            ((List<?>) page.get("QueueUrls"))
                    .forEach(url -> urls.add(url.toString().replace("/000000000000/", "")));
            token = (String) page.get("NextToken");
        }

        assertThat(urls)
                .isSorted()
                .doesNotHaveDuplicates()
                .contains("m-sqs", "ms-sqs", "mz-sqs")
                .allMatch(name -> name.startsWith("m"));
        assertThat(call("SqsListDeadLetterSourceQueues queueName=mz-sqs SqsRequest={}")
                        .members())
                .containsEntry("queueUrls", List.of("/000000000000/m-sqs"));
    }

    @Test
    void dependentsOfAQueueAreFoundOnAllShards() {
        create("m-hub");
        for (var prefix : List.of("a", "m", "mz")) {
            call("CreateTopic topicName=" + prefix + "-spoke");
            subscribe(prefix + "-spoke", "m-hub");
            call("CreateQueue queueName=" + prefix + "-spoke-source" + policy("m-hub"));
        }

        var hub = routed("DescribeQueues queueName=m-hub withDependents=1")
                .rows("queueList")
                .getFirst();

        assertThat(texts(hub, "subscriptionList", "topicName")).containsExactly("a-spoke", "m-spoke", "mz-spoke");
        assertThat(texts(hub, "subscriptionList", "subscriptionName")).containsOnly("copy");
        assertThat(hub.members().get("deadLetterSourceList"))
                .isEqualTo(List.of("a-spoke-source", "m-spoke-source", "mz-spoke-source"));
        assertThat(Stream.of("subscriptionCount", "deadLetterSourceCount", "quarantined")
                        .map(hub::text))
                .containsExactly("3", "3", "0");
        for (var prefix : List.of("a", "m", "mz")) {
            call("Unsubscribe subscriptionName=copy topicName=" + prefix + "-spoke");
            assertThat(routed("DescribeTopics topicName=" + prefix + "-spoke").rows("topicList"))
                    .hasSize(1);
            routed("RemoveTopic topicName=" + prefix + "-spoke");
            call("DeleteQueue queueName=" + prefix + "-spoke-source");
        }
        call("DeleteQueue queueName=m-hub");
    }

    @Test
    void revisionOfATenantIsThatOfItsHome() {
        cluster.command("tenant", "create", "remote", "--shard=1");
        try (var client = CmqClient.blocking(
                node().cmqEndpoints().get(0), ShardedCluster.OPERATOR, InstantSource.system(), new SecureRandom())) {
            Function<String, ResponseRow> call =
                    words -> client.callAndWait(words.split(" ", 2)[0], parameters(words + " NativeRanges=1"));
            var old = texts(call.apply("DescribeTenants searchWord=remote"), "tenantList", "revision")
                    .getFirst();

            var current = call.apply("SetTenantAttributes tenantName=remote maxQueues=5 ifRevision=" + old)
                    .text("revision");

            assertThatThrownBy(() -> call.apply("DeleteTenant tenantName=remote ifRevision=" + old))
                    .hasMessageContaining("ifRevision");
            var _ = call.apply("SetTenantAttributes tenantName=remote ifRevision=" + current);
            var _ = call.apply("DeleteTenant tenantName=remote ifRevision=" + current);
        }
    }

    @Test
    void onlyANativeReceiveEndsInTheDeadLetterQueueOfAnotherShard() {
        create("mz-failing");
        call("SendMessage queueName=mz-failing msgBody=poison");
        var receive = "ReceiveMessage queueName=mz-failing pollingWaitSeconds=30 visibilityTimeout=600";

        for (var attempt = 1; attempt <= 11; attempt++) {
            var held = call(attempt == 10 ? receive : receive + " " + NativeRequests.MARK + "=1");
            call("ReleaseMessage queueName=mz-failing receiptHandle=" + held.text("receiptHandle"));
        }

        var letter = receive("DLQ");
        call("DeleteMessage queueName=DLQ receiptHandle=" + letter.text("receiptHandle"));
        assertThat(letter.members())
                .containsEntry("deadLetterSourceQueue", "mz-failing")
                .containsEntry("deadLetterReason", "received 11 times");
    }

    @Test
    void publishIsTailedAndReceivedWithItsTopicOnOtherShards() {
        create("mz-tailed");
        call("CreateTopic topicName=m-tailed");
        subscribe("m-tailed", "mz-tailed");
        var tails = Stream.of("TailTopic topicName=m-tailed", "TailQueue queueName=mz-tailed")
                .map(tail -> tail + " cursor=" + routed(tail).text("nextCursor"))
                .toList();

        call("PublishMessage topicName=m-tailed msgBody=news msgTag.1=a");

        assertThat(tails)
                .allSatisfy(tail ->
                        assertThat(texts(routed(tail), "msgList", "topic")).containsExactly("m-tailed"));
        assertThat(receive("mz-tailed").members())
                .containsEntry("topic", "m-tailed")
                .containsEntry("tags", List.of("a"));
        assertThat(texts(call("DescribeConsumers queueName=mz-tailed"), "consumerList", "remoteAddress"))
                .containsExactly("127.0.0.1");
    }

    @Test
    void queueIsServedByTheShardOfItsNameInAnyLetterCase() {
        var ids = Stream.of("a-own", "M-own", "mz-own")
                .map(name -> call("CreateQueue queueName=" + name).text("queueId"))
                .toList();
        call("SendMessage queueName=m-OWN msgBody=hello");

        assertThat(receive("M-own").text("msgBody")).isEqualTo("hello");
        assertThat(ids).doesNotHaveDuplicates();
        assertThat(Stream.of(0, 1, 2).map(shard -> queuesOn(shard, "-own")))
                .containsExactly(List.of("a-own"), List.of("M-own"), List.of("mz-own"));
    }

    @Test
    void subscriptionsAndPoliciesKeepWorkingWhenASplitSeparatesTheirEnds() {
        call("PublishMessage topicName=m-old-topic msgBody=news");
        deadLetter("a-old-source", "poison");

        assertThat(receive("a-old-copy").text("msgBody")).isEqualTo("news");
        assertThat(receive("mz-old-dead").members())
                .containsEntry("msgBody", "poison")
                .containsEntry("deadLetterSourceQueue", "a-old-source");
        assertThatThrownBy(() -> call("DeleteQueue queueName=mz-old-dead"))
                .hasMessageContainingAll("10750", "a-old-source");
    }

    @Test
    void listsAreMergedInOrderAndPaged() throws Exception {
        var names = List.of("a-list-1", "m-list-2", "MZ-list-3", "mz-list-4", "z-list-5");
        for (var name : names) {
            create(name);
            call("CreateTopic topicName=" + name);
        }
        Stream.of("mz-list-4", "mz-list-4", "z-list-5")
                .forEach(name -> call("SendMessage msgBody=x queueName=" + name));

        var page = call("ListQueue searchWord=-list- offset=1 limit=3");
        assertThat(page.number("totalCount")).isEqualTo(5);
        assertThat(texts(page, "queueList", "queueName")).isEqualTo(names.subList(1, 4));
        assertThat(page.members()).doesNotContainKey("knownShards");
        assertThat(call("ListQueue searchWord=-list- offset=300 limit=3").rows("queueList"))
                .isEmpty();
        assertThat(texts(call("ListTopic searchWord=-list-"), "topicList", "topicName"))
                .isEqualTo(names);
        assertThat(texts(call("DescribeTopics searchWord=-list-"), "topicList", "topicName"))
                .isEqualTo(names);
        assertThat(texts(call("DescribeQueues searchWord=-list- sort=messages limit=3"), "queueList", "queueName"))
                .containsExactly("mz-list-4", "z-list-5", "a-list-1");
        assertThat(texts(routed("tdmq:DescribeCmqQueues queueName=-list- offset=2 limit=2"), "QueueList", "QueueName"))
                .isEqualTo(names.subList(2, 4));
        assertThat(texts(routed("tdmq:DescribeCmqTopics topicName=-list-"), "TopicList", "TopicName"))
                .isEqualTo(names);
        assertThat(pagesOverRest("queues?search=-list-&limit=2"))
                .containsExactly("MZ-list-3", "a-list-1", "m-list-2", "mz-list-4", "z-list-5");
        await("the deletion of another test's temporary queue")
                .atMost(PATIENCE)
                .untilAsserted(() -> assertThat(call("DescribeOverview").number("queues"))
                        .isEqualTo(call("DescribeQueues").number("totalCount")));
        assertThat(cluster.command("definitions", "export", "--tenant=acme")).contains(names);
        assertThatThrownBy(() -> call("ListQueue limit=51")).hasMessageContaining("limit=51");
    }

    @Test
    void unavailableShardFailsOnlyTheRequestsThatNeedIt() {
        create("m-alive");
        routers.unavailable.add(2);

        assertThat(Stream.of(
                                "ListQueue",
                                "DescribeOverview",
                                "PurgeQueue queueName=a-unknown",
                                "DeleteQueue queueName=m-alive")
                        .parallel()
                        .map(words -> reply(routers, words)))
                .allSatisfy(reply -> {
                    assertThat(reply.outcome()).isEqualTo(CmqError.INTERNAL_ERROR);
                    assertThat(reply.message()).contains("shard 2 of the tenant is unavailable");
                });
        routed("SendMessage queueName=m-alive msgBody=x");
        assertThat(routed("GetQueueAttributes queueName=a-old-source").text("deadLetterPolicy"))
                .contains("mz-old-dead");
    }

    @Test
    void unavailableShardMattersOnlyForTheQualifiedQueuesThatAreKnown() {
        for (var queue : List.of("a-used", "a-removed")) {
            call("DeclareQueue address=mz-shared queueName=" + queue);
            routed("GetQueueAttributes queueName=" + queue);
        }
        routed("DeleteQueue queueName=a-removed");
        assertRejected("GetQueueAttributes queueName=a-removed", CmqError.QUEUE_NOT_FOUND);
        routers.unavailable.add(2);

        assertThat(Stream.of("a-never", "a-removed", "A-OLD-COPY", "a-used", "m-xml")
                        .parallel()
                        .map(queue -> reply(routers, "GetQueueAttributes queueName=" + queue)
                                .outcome()))
                .containsExactly(
                        CmqError.QUEUE_NOT_FOUND,
                        CmqError.QUEUE_NOT_FOUND,
                        CmqError.SUCCESS,
                        CmqError.INTERNAL_ERROR,
                        CmqError.INTERNAL_ERROR);
        routed("CreateQueue queueName=a-never");
    }

    @Test
    void subscriptionOnAnotherShardDoesNotHideAQueueInAnotherLetterCase() {
        create("a-twin");
        call("DeclareQueue queueName=A-TWIN address=mz-twins kind=subscription");

        assertThat(routed("GetQueueAttributes queueName=A-TWIN").text("queueName"))
                .isEqualTo("a-twin");
    }

    @Test
    void moveReachesOnlyTheSubscriptionThatIsNamedAfterItsTopic() {
        create("a-feed");
        call("DeclareQueue queueName=mz-feed address=mz-feed kind=subscription");
        call("DeclareQueue queueName=mz-feed-too address=mz-feed kind=subscription");
        call("SendMessage queueName=a-feed msgBody=moved");

        move("queueName=a-feed targetQueue=mz-feed all=1");

        await().atMost(PATIENCE)
                .until(() -> call("BrowseMessages queueName=mz-feed")
                        .members()
                        .toString()
                        .contains("moved"));
        assertThat(call("PurgeQueue queueName=mz-feed-too").number("msgCount")).isZero();
    }

    @Test
    void qualifiedDeadLetterSourceIsVisibleByItsAddress() {
        create("a-bin");
        for (var name : List.of("open", "closed")) {
            call("DeclareQueue queueName=a-" + name + " address=mz-" + name);
            call("SetQueueAttributes deadLetterQueueName=a-bin policy=0 maxReceiveCount=1 queueName=a-" + name);
        }
        cluster.command(
                "credential add AKIDreader --secret-key=keyOfTheTestUser --tenant=acme --consume=a-bin --consume=a-closed --consume=mz-open"
                        .split(" "));

        var sources = routers.call("AKIDreader", "ListDeadLetterSourceQueues", Map.of("deadLetterQueueName", "a-bin"));

        assertThat(sources.members().toString()).contains("a-open").doesNotContain("a-closed");
    }

    @Test
    void partialListLeavesOutAnUnavailableShardEvenIfItIsTheHome() {
        create("a-partial", "m-partial", "mz-partial");
        var list = "DescribeQueues searchWord=-partial allowPartial=1";
        assertThat(routed(list).members()).doesNotContainKey("unavailableShards");

        routers.unavailable.add(2);
        var withoutLast = routed(list);
        assertThat(texts(withoutLast, "queueList", "queueName")).containsExactly("a-partial", "m-partial");
        assertThat(withoutLast.members().get("unavailableShards")).hasToString("[2]");

        routers.unavailable.clear();
        routers.unavailable.add(0);
        var withoutHome = routed(list);
        assertThat(texts(withoutHome, "queueList", "queueName")).containsExactly("m-partial", "mz-partial");
        assertThat(withoutHome.members().get("unavailableShards")).hasToString("[0]");
    }

    @Test
    void subscriptionsAndHistoryCoverAllShards() {
        create("a-target");
        for (var topic : List.of("mz-subscribed", "a-subscribed")) {
            call("CreateTopic topicName=" + topic);
            subscribe(topic, "a-target");
        }

        assertThat(texts(routed("DescribeSubscriptions searchWord=-subscribed"), "subscriptionList", "topicName"))
                .containsExactly("a-subscribed", "mz-subscribed");
        assertThat(routed("DescribeHistory").members()).containsOnlyKeys("sampleList");
    }

    @Test
    void nodeWithAnOldLayoutNeitherCreatesAQueueTwiceNorMissesOne() {
        var beforeSecondSplit = NameRanges.NONE.with(NameRange.ofPrefix("m"), 1);
        try (var stale = new TwoRouters(node(), 2, tenant -> beforeSecondSplit)) {
            assertThat(Stream.of(
                                    "CreateQueue queueName=mz-old-dead",
                                    "GetQueueAttributes queueName=mz-old-dead",
                                    "ListQueue")
                            .parallel()
                            .map(words -> reply(stale, words).outcome()))
                    .containsOnly(CmqError.INTERNAL_ERROR);
        }
        assertThat(queuesOn(1, "mz-")).isEmpty();
    }

    @Test
    void deadLetterRulesCoverOtherShards() {
        var id = call("CreateQueue queueName=m-rules-dead").text("queueId");
        create("z-rules-spare");
        for (var source : List.of("z-rules", "a-rules", "mz-rules", "m-rules", "b-rules", "c-rules")) {
            routed("CreateQueue queueName=" + source + policy("M-RULES-DEAD"));
        }

        assertThat(call("GetQueueAttributes queueName=a-rules").text("deadLetterPolicy"))
                .contains(id);
        assertThat(call("SetQueueAttributes queueName=mz-rules" + policy("m-rules-dead"))
                        .text("deadLetterPolicy"))
                .contains(id);
        assertThat(texts(call("ListDeadLetterSourceQueues deadLetterQueueName=m-rules-dead"), "queueList", "queueName"))
                .containsExactly("a-rules", "b-rules", "c-rules", "m-rules", "mz-rules", "z-rules");
        var models = routed("tdmq:DescribeCmqQueues queueNameList.0=m-rules-dead queueNameList.1=mz-rules")
                .rows("QueueList");
        assertThat(models.get(0).rows("DeadLetterSource")).hasSize(6);
        assertThat(models.get(1).object("DeadLetterPolicy")).containsEntry("DeadLetterQueue", id);
        assertThat(routed("tdmq:DescribeCmqQueueDetail queueName=m-rules-dead").object("QueueDescribe"))
                .containsEntry("DeadLetterSource", models.get(0).members().get("DeadLetterSource"));
        assertRejected("CreateQueue queueName=d-rules" + policy("m-rules-dead"), CmqError.DEAD_LETTER_TOO_MANY_SOURCES);
        assertRejected("CreateQueue queueName=d-rules" + policy("m-missing"), CmqError.DEAD_LETTER_QUEUE_NOT_FOUND);
        assertRejected("CreateQueue queueName=d-rules" + policy("mz-rules"), CmqError.DEAD_LETTER_NESTED);
        assertRejected(
                "SetQueueAttributes queueName=mz-old-dead" + policy("z-rules-spare"), CmqError.DEAD_LETTER_NESTED);
    }

    @Test
    void queueOnAnotherShardIsSubscribedAndItsDeletionUnsubscribesIt() {
        create("m-copy");
        for (var topic : List.of("a-feed", "mz-feed")) {
            call("CreateTopic topicName=" + topic);
            subscribe(topic, "M-COPY");
            call("PublishMessage topicName=" + topic + " msgBody=" + topic);
            assertThat(receive("m-copy").text("msgBody")).isEqualTo(topic);
        }
        assertRejected(
                "Subscribe topicName=a-feed subscriptionName=other protocol=queue endpoint=m-missing",
                CmqError.QUEUE_NOT_FOUND);
        var ofQueue = routed("tdmq:DescribeCmqSubscriptionDetail queryType=queue queueName=m-copy");
        assertThat(texts(ofQueue, "SubscriptionSet", "TopicName")).containsExactly("a-feed", "mz-feed");

        routed("DeleteQueue queueName=m-copy");

        assertThat(List.of("a-feed", "mz-feed"))
                .allSatisfy(topic -> assertThat(call("ListSubscriptionByTopic topicName=" + topic)
                                .rows("subscriptionList"))
                        .isEmpty());
    }

    @Test
    void messagesAreRedrivenAndMovedToOtherShards() {
        create("m-redrive-dead", "z-moved");
        for (var source : List.of("a-redrive", "mz-redrive")) {
            call("CreateQueue queueName=" + source + policy("m-redrive-dead"));
            deadLetter(source, "of-" + source);
        }
        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(
                                texts(call("DescribeDeadLetters searchWord=-redrive"), "groupList", "sourceQueue"))
                        .containsExactly("a-redrive", "mz-redrive"));

        assertThat(move("queueName=m-redrive-dead").number("moved")).isEqualTo(2);
        assertThat(receive("a-redrive").members())
                .containsEntry("msgBody", "of-a-redrive")
                .doesNotContainKey("deadLetterSourceQueue");
        await().atMost(PATIENCE)
                .until(() -> call("GetQueueAttributes queueName=mz-redrive").number("activeMsgNum") == 1);
        var id = move("queueName=mz-redrive targetQueue=z-moved").text("moveId");

        assertThat(receive("z-moved").text("msgBody")).isEqualTo("of-mz-redrive");
        assertThat(texts(call("DescribeMoves searchWord=-redrive"), "moveList", "queueName"))
                .containsExactly("mz-redrive", "m-redrive-dead");
        assertThat(routed("CancelMove moveId=" + id).text("state")).isEqualTo("done");
        assertRejected("MoveMessages queueName=mz-redrive targetQueue=a-missing", CmqError.QUEUE_NOT_FOUND);
    }

    @Test
    void subscriptionIsManagedOnTheShardOfItsTopic() {
        create("z-to-durable");
        call("DeclareQueue kind=subscription queueName=a-durable address=mz-events");
        call("SendMessage queueName=z-to-durable msgBody=moved");
        routed("PutMessage queueName=a-durable msgBody=put");
        move("queueName=z-to-durable targetQueue=a-durable");

        await().atMost(PATIENCE)
                .untilAsserted(() -> assertThat(texts(call("BrowseMessages queueName=a-durable"), "msgList", "body"))
                        .containsExactly("put", "moved"));
        assertThat(texts(call("DescribeQueues queueName=a-durable"), "queueList", "address"))
                .containsExactly("mz-events");
        routed("PauseQueue queueName=a-durable");
        assertThat(call("DescribeOverview").members()).containsEntry("pausedQueues", List.of("a-durable"));
        call("RemoveQueue queueName=a-durable");
        assertRejected("PurgeQueue queueName=a-durable", CmqError.QUEUE_NOT_FOUND);
    }

    @Test
    void temporaryQueueAndConnectionAreFoundOnTheShardOfTheirLogin() throws JMSException {
        var near = new Credential("AKIDnear", "keyOfTheTestUser").withTenant("acme");
        cluster.command(
                "credential",
                "add",
                near.secretId(),
                "--secret-key=keyOfTheTestUser",
                "--tenant=acme",
                "--near=mz",
                "--role=quorummq-full-access");
        try (var home = cluster.amqp("n1", USER);
                var other = cluster.amqp("n1", near)) {
            home.createSession(false, Session.AUTO_ACKNOWLEDGE);
            var session = other.createSession(false, Session.AUTO_ACKNOWLEDGE);
            var replies = session.createTemporaryQueue();

            call("SendMessage msgBody=reply queueName=" + replies.getQueueName());

            assertThat(session.createConsumer(replies).receive(PATIENCE.toMillis()))
                    .isNotNull();
            assertThat(cluster.command("connections", "--tenant=acme")).contains(USER.secretId(), near.secretId());

            var id = call("DescribeConnections searchWord=" + near.secretId())
                    .rows("connectionList")
                    .get(0)
                    .text("connectionId");
            assertThat(cluster.command("connections", "--tenant=acme", "--close=" + id))
                    .contains("closed the connection of " + near.secretId());
            await().atMost(PATIENCE)
                    .untilAsserted(
                            () -> assertThat(texts(call("DescribeConnections"), "connectionList", "connectionId"))
                                    .isNotEmpty()
                                    .doesNotContain(id));
        }
    }

    @Test
    void undeliverablePushGoesToADeadLetterQueueOnAnotherShardAndIsRedriven() throws IOException {
        var status = new AtomicInteger(500);
        try (var endpoint = new TestEndpoint(status::get)) {
            create("a-push-dead");
            call("CreateTopic topicName=mz-push");
            call("Subscribe topicName=mz-push subscriptionName=hook protocol=http notifyStrategy=BACKOFF_RETRY"
                    + " deadLetterQueueName=a-push-dead endpoint=" + endpoint.address());
            call("PublishMessage topicName=mz-push msgBody=pushed");
            await().atMost(PATIENCE).until(() -> {
                node().advanceClock(Duration.ofSeconds(20));
                return call("GetQueueAttributes queueName=a-push-dead").number("activeMsgNum") == 1;
            });
            assertRejected("DeleteQueue queueName=a-push-dead", CmqError.DEAD_LETTER_TARGET_IN_USE);
            var failures = endpoint.posts.size();
            status.set(200);

            assertThat(move("queueName=a-push-dead").number("moved")).isEqualTo(1);

            await().atMost(PATIENCE).until(() -> endpoint.posts.size() > failures);
        }
    }

    private Node node() {
        return cluster.node("n1");
    }

    private List<String> queuesOn(int shard, String word) {
        return node().assembly().shards().all().get(shard).broker().orElseThrow().queues().stream()
                .map(QueueRecord::name)
                .filter(name -> name.tenant().equals(ACME) && name.value().contains(word))
                .map(QueueName::value)
                .toList();
    }

    private void create(String... queues) {
        Stream.of(queues).forEach(queue -> call("CreateQueue queueName=" + queue));
    }

    private void subscribe(String topic, String queue) {
        call("Subscribe topicName=" + topic + " subscriptionName=copy protocol=queue endpoint=" + queue);
    }

    private static String policy(String target) {
        return " policy=0 maxReceiveCount=5 deadLetterQueueName=" + target;
    }

    private void deadLetter(String queue, String body) {
        call("SendMessage queueName=" + queue + " msgBody=" + body);
        call("DeadLetterMessage queueName=" + queue + " reason=test receiptHandle="
                + receive(queue).text("receiptHandle"));
    }

    /** Receives a message, which then stays hidden for the rest of the test. */
    private ResponseRow receive(String queue) {
        return call("ReceiveMessage pollingWaitSeconds=30 visibilityTimeout=43200 queueName=" + queue);
    }

    /** Starts a move and returns its final state. */
    private ResponseRow move(String words) {
        var id = routed("MoveMessages " + words).text("moveId");
        var move = await().atMost(PATIENCE)
                .until(
                        () -> call("DescribeMoves moveId=" + id)
                                .rows("moveList")
                                .get(0),
                        now -> !now.text("state").equals("running"));
        assertThat(move.text("problem")).isEmpty();
        return move;
    }

    /** Follows the cursors of a REST list, and returns the names on all its pages. */
    private List<String> pagesOverRest(String path) throws Exception {
        var login = Base64.getEncoder().encodeToString((USER.secretId() + ":" + USER.secretKey()).getBytes(UTF_8));
        var http = HttpClient.newHttpClient();
        var names = new ArrayList<String>();
        var cursor = "";
        do {
            var uri = node().cmqEndpoints()
                    .get(0)
                    .resolve("/api/v1/" + path + (cursor.isEmpty() ? "" : "&cursor=" + cursor));
            var request = HttpRequest.newBuilder(uri).header("Authorization", "Basic " + login);
            var page =
                    new ResponseRow(JsonValues.parse(http.send(request.build(), HttpResponse.BodyHandlers.ofByteArray())
                            .body()));
            names.addAll(texts(page, "queues", "name"));
            cursor = page.text("nextCursor");
        } while (!cursor.isEmpty());
        return names;
    }

    private static List<String> texts(ResponseRow response, String list, String member) {
        return response.rows(list).stream().map(row -> row.text(member)).toList();
    }

    private void assertRejected(String words, CmqError error) {
        assertThat(reply(routers, words).message()).startsWith("(" + error.moduleCode() + ")");
    }

    /** Calls an action over HTTP. The words are its name, followed by its parameters as {@code name=value}. */
    private ResponseRow call(String words) {
        return cmq.callAndWait(words.split(" ", 2)[0], parameters(words));
    }

    /** Works like {@link #call}, but the shards are led by different routers, and API 3.0 needs no signature. */
    private ResponseRow routed(String words) {
        var reply = reply(routers, words);
        assertThat(reply.message()).isEmpty();
        return new ResponseRow(reply.members());
    }

    private static Reply reply(TwoRouters through, String words) {
        return through.call(USER.secretId(), words.split(" ", 2)[0], parameters(words));
    }

    private static Map<String, String> parameters(String words) {
        return Stream.of(words.split(" "))
                .skip(1)
                .map(word -> word.split("=", 2))
                .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1]));
    }
}
