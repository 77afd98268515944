/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.http;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that {@code strict-names=true} rejects extended names with CMQ's errors, even if such a queue exists. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
final class StrictNamesTest {
    private final CmqFixture fixture = new CmqFixture(Map.of("strict-names", "true"));
    private final CmqCaller cmq = fixture.caller();

    @BeforeAll
    void createQueuesAndTopic() {
        fixture.broker.createUngoverned("a.b");
        cmq.call("CreateQueue", "queueName", "orders");
        cmq.call("CreateTopic", "topicName", "news");
    }

    @AfterAll
    void close() {
        fixture.close();
    }

    @ParameterizedTest(name = "{0} {1}: {2}")
    @CsvSource(delimiter = '|', textBlock = """
            CreateQueue | queueName=1abc | (10020)queue name format error (queueName=1abc)
            CreateQueue | queueName=a_b | (10020)queue name format error (queueName=a_b, allowed: letters, digits and hyphens)
            SendMessage | queueName=a.b msgBody=x | (10020)queue name format error (queueName=a.b)
            ReceiveMessage | queueName=a.b | (10020)queue name format error (queueName=a.b)
            GetQueueAttributes | queueName=a.b | (10020)queue name format error (queueName=a.b)
            SetQueueAttributes | queueName=a.b trace=1 | (10020)queue name format error (queueName=a.b)
            ClearQueue | queueName=a.b | (10020)queue name format error (queueName=a.b)
            DeleteQueue | queueName=a.b | (10020)queue name format error (queueName=a.b)
            QueryMessageTrace | queueName=a.b | (10020)queue name format error (queueName=a.b)
            ListDeadLetterSourceQueues | deadLetterQueueName=a.b | (10020)queue name format error (deadLetterQueueName=a.b)
            SetQueueAttributes | queueName=orders deadLetterQueueName=a.b policy=0 maxReceiveCount=1 | (10730)deadLetter queue not exist (deadLetterQueue=a.b)
            CreateTopic | topicName=1abc | (10590)topic name format error (topicName=1abc)
            PublishMessage | topicName=a.b msgBody=x | (10590)topic name format error (topicName=a.b)
            Subscribe | topicName=news subscriptionName=s protocol=queue endpoint=a.b | (10500)endpoint format error (endpoint=a.b, allowed: a queue name, because protocol is queue)
            Subscribe | topicName=news subscriptionName=s protocol=http endpoint=http://127.0.0.1/ deadLetterQueueName=a.b | (10020)queue name format error (deadLetterQueueName=a.b)
            """)
    void extendedNameIsRejected(String action, String parameters, String expected) {
        assertThat(cmq.call(action, parameters.split("[ =]")))
                .containsEntry("code", 4000L)
                .containsEntry("message", expected);
    }

    @Test
    void listOmitsExtendedNamesEvenOnRequest() {
        var listed = (List<?>) cmq.call("ListQueue", "allNames", "1").get("queueList");

        assertThat(listed).singleElement().asString().contains("orders");
    }
}
