/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.http;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.core.message.QueueName;
import io.quorummq.core.topic.FilterType;
import io.quorummq.core.topic.SubscriptionFilter;
import io.quorummq.core.topic.SubscriptionName;
import io.quorummq.core.topic.SubscriptionTarget;
import io.quorummq.core.topic.TopicName;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests over real HTTP that every topic-related error in CMQ's error table is returned with CMQ's code and text. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class TopicErrorResponsesTest {
    private final CmqFixture fixture = new CmqFixture(Map.of("max-message-bytes", "20000"));
    private final CmqCaller cmq = fixture.caller();

    @BeforeAll
    void createTopics() {
        call("CreateQueue queueName=orders");
        call("CreateTopic topicName=empty");
        call("CreateTopic topicName=news");
        call("Subscribe topicName=news subscriptionName=fruit protocol=queue endpoint=orders filterTag.1=apple");
        call("CreateQueue queueName=dead");
        call("Subscribe topicName=news subscriptionName=hook protocol=http endpoint=http://127.0.0.1/ filterTag.1=apple"
                + " deadLetterQueueName=DEAD");
        call("CreateTopic topicName=keys filterType=2");
        call("Subscribe topicName=keys subscriptionName=sport protocol=queue endpoint=orders bindingKey.1=sport.#");
    }

    @AfterAll
    void close() {
        fixture.close();
    }

    /**
     * In the table, a plus sign stands for a space, LONG for 65 letters, LONGEST for a path that makes the URL 501
     * characters long, and DOTS for 16 dots.
     */
    @ParameterizedTest(name = "{0} {1}: {2}")
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            CreateTopic | topicName= | 4000 (10390)lacked of required parameter topicName
            CreateTopic | topicName=a.# | 4000 (10590)topic name format error
            CreateTopic | topicName=NEWS | 4460 (10550)topic is already existed
            CreateTopic | topicName=t maxMsgSize=1023 | 4000 (10350)parameter maxMsgSize value or length is out of range (maxMsgSize=1023, allowed: 1024 to 20000)
            CreateTopic | topicName=t maxMsgSize=20001 | 4000 (10350)parameter maxMsgSize value or length is out of range
            CreateTopic | topicName=t maxMsgSize=x | 4000 (10360)parameter maxMsgSize error type
            CreateTopic | topicName=t filterType=3 | 4000 (10350)parameter filterType value or length is out of range (filterType=3, allowed: 1 for tags, 2 for routing keys)
            SetTopicAttributes | topicName=none | 4440 (10600)topic is not existed, or deleted
            SetTopicAttributes | topicName=news maxMsgSize=7 | 4000 (10350)parameter maxMsgSize value or length is out of range
            GetTopicAttributes | topicName=none | 4440 (10600)topic is not existed, or deleted
            QueryTopicRoute | topicName=none | 4440 (10600)topic is not existed, or deleted
            ListTopic | offset=1 | 4000 (10390)lacked of required parameter limit
            ListTopic | limit=51 | 4000 (10350)parameter limit value or length is out of range
            DeleteTopic | topicName=none | 4440 (10600)topic is not existed, or deleted
            DeleteQueue | queueName=dead | 4000 (10750)it is not allowed to be deleted when the queue is dead letter queue (queueName=dead, allowed: a queue that is not a dead-letter queue; this one receives the dead letters of subscription hook to topic news)
            DeleteTopic | topicName=news | 4000 (10540)topic has subscription, can not be deleted
            PublishMessage | topicName=none msgBody=x | 4440 (10600)topic is not existed, or deleted
            PublishMessage | topicName=news | 4000 (10390)lacked of required parameter msgBody
            PublishMessage | topicName=news msgBody= | 4000 (10120)message body can't be empty
            PublishMessage | topicName=empty msgBody=x | 6030 (10650)topic has no subscription
            PublishMessage | topicName=news msgBody=x | 6030 (10730)no bindingKey or filterTag matches the routingKey or msgTag
            PublishMessage | topicName=news msgBody=x msgTag.1=a,b | 4000 (10720)msgTag format error
            PublishMessage | topicName=news msgBody=x msgTag.1=LONG | 4000 (10720)msgTag format error
            PublishMessage | topicName=news msgBody=x msgTag.1=a msgTag.2=b msgTag.3=c msgTag.4=d msgTag.5=e msgTag.6=f | 4000 (10720)msgTag format error
            PublishMessage | topicName=news msgBody=x msgTag.1=a msgTag.3=b | 4000 (10380)msgTag parameter is not consequent
            PublishMessage | topicName=news msgBody=x msgTag.x=a | 4000 (10310)error: parameter msgTag.x key format error
            PublishMessage | topicName=news msgBody=x deduplicationId=é | 4000 (10350)parameter deduplicationId value or length is out of range
            PublishMessage | topicName=news msgBody=x delaySeconds=5 | 4000 (10320)no such parameter delaySeconds
            PublishMessage | topicName=keys msgBody=x | 4000 (10700)parameters lack of routingKey
            PublishMessage | topicName=keys msgBody=x routingKey=DOTS | 4000 (10691)number of dots in the key is out of range
            PublishMessage | topicName=keys msgBody=x routingKey=LONG | 4000 (10350)parameter routingKey value or length is out of range
            PublishMessage | topicName=keys msgBody=x routingKey=nobody | 6030 (10730)no bindingKey or filterTag matches the routingKey or msgTag
            BatchPublishMessage | topicName=news | 4000 (10390)lacked of required parameter msgBody.n
            BatchPublishMessage | topicName=news msgBody.1=x msgBody.2= msgTag.1=apple | 4000 (10120)message body can't be empty
            Subscribe | topicName=news subscriptionName=1 protocol=queue endpoint=orders | 4000 (10580)subscription name format error
            Subscribe | topicName=news protocol=queue endpoint=orders | 4000 (10390)lacked of required parameter subscriptionName
            Subscribe | topicName=news subscriptionName=FRUIT protocol=queue endpoint=orders | 4490 (10470)subscribtion is already existed
            Subscribe | topicName=none subscriptionName=s protocol=queue endpoint=orders | 4440 (10600)topic is not existed, or deleted
            Subscribe | topicName=news subscriptionName=s endpoint=orders | 4000 (10390)lacked of required parameter protocol
            Subscribe | topicName=news subscriptionName=s protocol=sms endpoint=orders | 4000 (10510)protocol format error (protocol=sms, allowed: http or queue)
            Subscribe | topicName=news subscriptionName=s protocol=queue | 4000 (10390)lacked of required parameter endpoint
            Subscribe | topicName=news subscriptionName=s protocol=queue endpoint=none | 4440 (10100)queue is not existed, or deleted
            Subscribe | topicName=news subscriptionName=s protocol=queue endpoint=http://127.0.0.1/ | 4000 (10500)endpoint format error
            Subscribe | topicName=news subscriptionName=s protocol=queue endpoint=orders notifyContentFormat=CLOUDEVENTS_BINARY | 4000 (10640)notifyContentFormat must be SIMPLIFIED if protocol is queue
            Subscribe | topicName=news subscriptionName=s protocol=queue endpoint=orders signatureKey=s3cret | 4000 (10110)request parameters error (protocol=queue, allowed: http, because signatureKey is set)
            Subscribe | topicName=news subscriptionName=s protocol=http endpoint=orders | 4000 (10500)endpoint format error
            Subscribe | topicName=news subscriptionName=s protocol=http endpoint=ftp://127.0.0.1/ | 4000 (10500)endpoint format error
            Subscribe | topicName=news subscriptionName=s protocol=http endpoint=http://127.0.0.1/LONGEST | 4000 (10500)endpoint format error (endpoint=501 characters, allowed: at most 500)
            Subscribe | topicName=news subscriptionName=s protocol=http endpoint=http://127.0.0.1/a+b | 4510 (10570)url connot contain any blank characters
            Subscribe | topicName=news subscriptionName=s protocol=http endpoint=http:///path | 4000 (10630)illegal endpoint
            Subscribe | topicName=news subscriptionName=s protocol=http endpoint=http://127.0.0.1:99999/ | 4000 (10630)illegal endpoint
            Subscribe | topicName=news subscriptionName=s protocol=http endpoint=http://127.0.0.1:0/ | 4000 (10630)illegal endpoint
            Subscribe | topicName=news subscriptionName=s protocol=http endpoint=http://127.0.0.1/#part | 4000 (10630)illegal endpoint
            Subscribe | topicName=news subscriptionName=s protocol=http endpoint=https://my_service/ | 4000 (10630)illegal endpoint (endpoint=https://my_service/, allowed: a host name without an underscore for https
            Subscribe | topicName=news subscriptionName=s protocol=http endpoint=http://my_service:0/ | 4000 (10630)illegal endpoint (endpoint=http://my_service:0/, allowed: a port from 1 to 65535
            Subscribe | topicName=news subscriptionName=s protocol=http endpoint=http://me:s3cret@my_service/ | 4000 (10630)illegal endpoint (endpoint=my_service, allowed: no user and password
            Subscribe | topicName=news subscriptionName=s protocol=http endpoint=http://a!b/ | 4000 (10630)illegal endpoint (endpoint=http://a!b/, allowed: an IP address or a host name
            Subscribe | topicName=news subscriptionName=s protocol=http endpoint=http://a／b.test/ | 4000 (10630)illegal endpoint (endpoint=http://a／b.test/, allowed: an IP address or a host name
            Subscribe | topicName=news subscriptionName=s protocol=http endpoint=http://straße.test/ | 4000 (10630)illegal endpoint (endpoint=http://straße.test/, allowed: this host name in its ASCII form
            Subscribe | topicName=news subscriptionName=s protocol=http endpoint=http://127.0.0.1/%zz | 4000 (10630)illegal endpoint
            Subscribe | topicName=news subscriptionName=s protocol=http endpoint=http://me:s3cret@127.0.0.1/ | 4000 (10630)illegal endpoint (endpoint=127.0.0.1, allowed: no user and password before the host)
            Subscribe | topicName=news subscriptionName=s protocol=http endpoint=http://127.0.0.1/ notifyStrategy=NEVER | 4000 (10520)notifyStrategy format error (notifyStrategy=NEVER, allowed: [BACKOFF_RETRY, EXPONENTIAL_DECAY_RETRY])
            Subscribe | topicName=news subscriptionName=s protocol=http endpoint=http://127.0.0.1/ notifyContentFormat=XML | 4000 (10530)notifyContentFormat format error
            Subscribe | topicName=news subscriptionName=s protocol=http endpoint=http://127.0.0.1/ deadLetterQueueName=none-such | 4440 (10100)queue is not existed, or deleted
            Subscribe | topicName=news subscriptionName=s protocol=http endpoint=http://127.0.0.1/ signatureKey=a+b | 4000 (10350)parameter signatureKey value or length is out of range (signatureKey=3 characters,
            Subscribe | topicName=news subscriptionName=s protocol=queue endpoint=orders filterTag.1=a filterTag.2=b filterTag.3=c filterTag.4=d filterTag.5=e filterTag.6=f | 4000 (10490)number of filterTag has reached the limit
            Subscribe | topicName=news subscriptionName=s protocol=queue endpoint=orders filterTag.1=a bindingKey.1=b | 4000 (10110)request parameters error
            Subscribe | topicName=news subscriptionName=s protocol=queue endpoint=orders bindingKey.1=b | 4000 (10110)request parameters error
            Subscribe | topicName=keys subscriptionName=s protocol=queue endpoint=orders | 4000 (10710)lack of bindingKey
            Subscribe | topicName=keys subscriptionName=s protocol=queue endpoint=orders filterTag.1=a | 4000 (10710)lack of bindingKey
            Subscribe | topicName=keys subscriptionName=s protocol=queue endpoint=orders bindingKey.1=DOTS | 4000 (10691)number of dots in the key is out of range
            Subscribe | topicName=keys subscriptionName=s protocol=queue endpoint=orders bindingKey.1=a bindingKey.2=b bindingKey.3=c bindingKey.4=d bindingKey.5=e bindingKey.6=f | 4000 (10680)too many bindingKey
            SetSubscriptionAttributes | topicName=news subscriptionName=none | 4000 (10560)subscription is not existed
            SetSubscriptionAttributes | topicName=news subscriptionName=fruit protocol=http endpoint=http://127.0.0.1/ | 4000 (10510)protocol format error (protocol=http, allowed: queue, because the protocol cannot be changed)
            SetSubscriptionAttributes | topicName=news subscriptionName=fruit notifyStrategy=x | 4000 (10520)notifyStrategy format error
            GetSubscriptionAttributes | topicName=news subscriptionName=none | 4000 (10560)subscription is not existed
            ClearSubscriptionFilterTags | topicName=news subscriptionName=none | 4000 (10560)subscription is not existed
            Unsubscribe | topicName=news subscriptionName=none | 4000 (10560)subscription is not existed
            ListSubscriptionByTopic | topicName=none | 4440 (10600)topic is not existed, or deleted
            """)
    void errorHasCmqCodeAndTextAndChangesNothing(String action, String parameters, String expected) {
        var before = state();

        var answer = call(action + " " + parameters);

        assertThat(answer.get("code") + " " + answer.get("message")).startsWith(expected);
        assertThat(answer.toString()).doesNotContain("s3cret");
        assertThat(state()).isEqualTo(before);
    }

    @Test
    void rejectsSubscriptionsAndTopicsAboveLimit() {
        try (var many = new CmqFixture()) {
            var caller = many.caller();
            var topics = many.broker.topics();
            for (var i = 0; i < 1000; i++) {
                topics.create(new TopicName("t" + i), "", 1024, FilterType.TAGS, false)
                        .toCompletableFuture()
                        .join();
            }
            var topic = topics.topics().get(0);
            for (var i = 0; i < 500; i++) {
                topics.subscribe(
                                topic,
                                new SubscriptionName("s" + i),
                                "",
                                Optional.empty(),
                                new SubscriptionTarget.QueueTarget(new QueueName("orders")),
                                SubscriptionFilter.ALL)
                        .toCompletableFuture()
                        .join();
            }

            assertThat(caller.call("CreateTopic", "topicName", "more"))
                    .containsEntry("code", 4450L)
                    .extractingByKey("message")
                    .asString()
                    .startsWith("(10610)number of topics has reached the limit");
            assertThat(caller.call(
                            "Subscribe",
                            "topicName",
                            "t0",
                            "subscriptionName",
                            "more",
                            "protocol",
                            "http",
                            "endpoint",
                            "http://127.0.0.1/"))
                    .containsEntry("code", 4500L)
                    .extractingByKey("message")
                    .asString()
                    .startsWith("(10480)number of subscription has reached the limit");
        }
    }

    /** Returns all state that a rejected call could have changed. */
    private List<Object> state() {
        var topics = fixture.broker.topics();
        return Stream.concat(
                        topics.topics().stream(),
                        Stream.concat(
                                topics.topics().stream().flatMap(topic -> topics.subscriptions(topic).stream()),
                                fixture.broker.queues().stream().map(fixture.broker::counts)))
                .map(Object.class::cast)
                .toList();
    }

    private Map<String, Object> call(String line) {
        var words = line.split(" ", -1);
        var parameters = new ArrayList<String>();
        for (var i = 1; i < words.length; i++) {
            var equals = words[i].indexOf('=');
            parameters.add(words[i].substring(0, equals));
            parameters.add(words[i].substring(equals + 1)
                    .replace('+', ' ')
                    .replace("LONGEST", "x".repeat(484))
                    .replace("LONG", "x".repeat(65))
                    .replace("DOTS", ".".repeat(16)));
        }
        return cmq.call(words[0], parameters.toArray(String[]::new));
    }
}
