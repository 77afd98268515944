/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.cli.client.CmqCommandSupport;
import io.quorummq.cli.topic.PublishCommand;
import io.quorummq.cli.topic.SubscriptionCommand;
import io.quorummq.cli.topic.TopicCommand;
import io.quorummq.cmqclient.FakeCmqServer;
import java.io.ByteArrayInputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the requests that the topic commands send to a server and how they print the responses. */
@Timeout(30)
final class TopicCommandsTest {
    private static final Map<String, String> ENVIRONMENT = Map.of(
            "QUORUMMQ_SECRET_ID",
            FakeCmqServer.CREDENTIAL.secretId(),
            "QUORUMMQ_SECRET_KEY",
            FakeCmqServer.CREDENTIAL.secretKey());
    private static final List<String> ENVELOPE =
            List.of("SecretId", "SignatureMethod", "Timestamp", "Nonce", "Signature", "NativeRanges");

    private final StringWriter out = new StringWriter();
    private final StringWriter err = new StringWriter();
    private final FakeCmqServer server = new FakeCmqServer(TopicCommandsTest::answer);

    @AfterEach
    void close() {
        server.close();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        topic create news FILTERTYPE=2               | Action=CreateTopic filterType=2 maxMsgSize=1048576 topicName=news
        topic set news maxMsgSize=2048               | Action=SetTopicAttributes maxMsgSize=2048 topicName=news
        topic delete news                            | Action=DeleteTopic topicName=news
        topic show news                              | Action=GetTopicAttributes topicName=news
        topic list new                               | Action=DescribeTopics limit=1000 offset=0 searchWord=new
        subscription create news s orders filterTag=a filterTag=b | Action=Subscribe endpoint=orders filterTag.1=a filterTag.2=b protocol=queue subscriptionName=s topicName=news
        subscription create news s https://host/a notifyStrategy=x | Action=Subscribe endpoint=https://host/a notifyStrategy=x protocol=http subscriptionName=s topicName=news
        subscription set news s endpoint=other ordered=1 | Action=SetSubscriptionAttributes endpoint=other ordered=1 subscriptionName=s topicName=news
        subscription set news s --no-tags            | Action=ClearSubscriptionFilterTags subscriptionName=s topicName=news
        subscription retry news s                    | Action=RetrySubscription subscriptionName=s topicName=news
        subscription delete news s                   | Action=Unsubscribe subscriptionName=s topicName=news
        publish news a b --tag x,y --tag z           | Action=BatchPublishMessage msgBody.1=a msgBody.2=b msgTag.1=x msgTag.2=y msgTag.3=z topicName=news
        publish news --routing-key k                 | Action=BatchPublishMessage msgBody.1=piped routingKey=k topicName=news
        """)
    void eachCommandSendsExpectedRequest(String words, String expected) {
        assertThat(run(words)).as(err::toString).isZero();

        var call = new HashMap<>(server.lastCall());
        ENVELOPE.forEach(call::remove);
        assertThat(call.entrySet().stream().map(Object::toString).sorted())
                .containsExactlyElementsOf(List.of(expected.split(" ")));
    }

    @Test
    void printsHumanReadableOutputUnlessJsonIsRequested() {
        run("topic list");
        run("topic list --json");
        run("subscription list news");
        run("subscription show news hook");
        run("publish news a b");

        assertThat(out.toString().lines())
                .containsExactly(
                        "news",
                        "[{\"topicId\":\"topic-1\",\"topicName\":\"news\"}]",
                        "hook                 http://host/  (no owner)",
                        "filterTag            [a, b]",
                        "createTime           1970-01-01T00:00:07Z",
                        "17",
                        "18");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        topic                                        | missing subcommand for topic: list, show, create, set, delete or tail
        topic set news filterType=1                  | the filterType of a topic cannot be changed
        topic set news                               | Missing required parameter: 'NAME=VALUE'
        topic create news maxMsgHeapNum=1            | a topic has no attribute 'maxMsgHeapNum'; allowed: maxMessageBytes, filterType
        subscription                                 | missing subcommand for subscription: list, show, create, set, retry or delete
        subscription set news s                      | Missing required parameter: 'NAME=VALUE'
        subscription set news s --no-tags filterTag=a | --no-tags and filterTags are mutually exclusive
        subscription create news s q notifyStrategy=a notifyStrategy=b | notifyStrategy is given twice
        """)
    void reportsUsageErrorWithoutSendingRequest(String words, String told) {
        assertThat(run(words)).isEqualTo(2);
        assertThat(err.toString()).contains(told);
        assertThat(server.calls()).isEmpty();
    }

    private static String answer(Map<String, String> call) {
        var members = switch (call.getOrDefault("Action", "")) {
            case "DescribeTopics" -> ",'topicList':[{'topicId':'topic-1','topicName':'news'}]";
            case "ListSubscriptionByTopic" ->
                ",'subscriptionList':[{'subscriptionName':'hook','endpoint':'http://host/'}]";
            case "GetSubscriptionAttributes" -> ",'filterTag':['a','b'],'filterTags':['a','b'],'createTime':7";
            case "BatchPublishMessage" -> ",'msgList':[{'msgId':'17'},{'msgId':'18'}]";
            default -> "";
        };
        return "{'code':0,'message':'','requestId':'17'%s}".formatted(members).replace('\'', '"');
    }

    private int run(String words) {
        var commands = new CmqCommandSupport(ENVIRONMENT, Path.of(""), InstantSource.system(), new Random(1));
        var piped = new ByteArrayInputStream("piped\n".getBytes(UTF_8));
        return RootCommand.commandLine(
                        new TopicCommand(commands),
                        new SubscriptionCommand(commands),
                        new PublishCommand(commands, piped))
                .setOut(new PrintWriter(out, true))
                .setErr(new PrintWriter(err, true))
                .execute(Stream.concat(
                                Stream.of(words.split(" ")),
                                Stream.of("--endpoint", server.endpoint().toString()))
                        .toArray(String[]::new));
    }
}
