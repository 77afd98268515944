/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.junit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.net.URI;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.awscore.retry.AwsRetryStrategy;
import software.amazon.awssdk.core.SdkBytes;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.sqs.SqsClient;
import software.amazon.awssdk.services.sqs.model.Message;
import software.amazon.awssdk.services.sqs.model.MessageAttributeValue;
import software.amazon.awssdk.services.sqs.model.SendMessageResponse;
import software.amazon.awssdk.services.sqs.model.SqsException;

/** An application that uses the AWS SDK for Java, which verifies the digests of all messages. */
record SqsUser(SqsClient sqs) implements AutoCloseable {
    static SqsUser of(QuorumMqExtension broker) {
        return of(broker, broker.secretId(), broker.secretKey());
    }

    static SqsUser of(QuorumMqExtension broker, String accessKey, String secretKey) {
        return of(broker.sqsUrl(), accessKey, secretKey);
    }

    static SqsUser of(URI endpoint, String accessKey, String secretKey) {
        return new SqsUser(SqsClient.builder()
                .endpointOverride(endpoint)
                .region(Region.EU_WEST_1)
                .credentialsProvider(StaticCredentialsProvider.create(AwsBasicCredentials.create(accessKey, secretKey)))
                .overrideConfiguration(settings -> settings.retryStrategy(AwsRetryStrategy.doNotRetry()))
                .build());
    }

    /** Creates a queue with attributes whose names and values alternate, and returns its URL. */
    String create(String name, String... attributes) {
        var all = pairs(attributes);
        if (name.endsWith(".fifo")) {
            all.put("FifoQueue", "true");
        }
        return sqs.createQueue(request -> request.queueName(name).attributesWithStrings(all))
                .queueUrl();
    }

    void set(String url, String... attributes) {
        sqs.setQueueAttributes(request -> request.queueUrl(url).attributesWithStrings(pairs(attributes)));
    }

    private static Map<String, String> pairs(String... words) {
        var pairs = new HashMap<String, String>();
        for (var i = 0; i < words.length; i += 2) {
            pairs.put(words[i], words[i + 1]);
        }
        return pairs;
    }

    Map<String, String> attributes(String url) {
        return sqs.getQueueAttributes(request -> request.queueUrl(url).attributeNamesWithStrings("All"))
                .attributesAsStrings();
    }

    String redrivePolicy(String targetUrl, int receives) {
        return "{\"deadLetterTargetArn\":\"%s\",\"maxReceiveCount\":%d}"
                .formatted(attributes(targetUrl).get("QueueArn"), receives);
    }

    SendMessageResponse send(String url, String body) {
        return sqs.sendMessage(request -> request.queueUrl(url).messageBody(body));
    }

    SendMessageResponse send(String url, String body, String group, String id) {
        return sqs.sendMessage(request ->
                request.queueUrl(url).messageBody(body).messageGroupId(group).messageDeduplicationId(id));
    }

    /** Returns the messages that are visible now. */
    List<Message> poll(String url) {
        return receive(url, 10, 0);
    }

    Message next(String url) {
        return receive(url, 1, 20).getFirst();
    }

    private List<Message> receive(String url, int max, int seconds) {
        return sqs.receiveMessage(request -> request.queueUrl(url)
                        .maxNumberOfMessages(max)
                        .waitTimeSeconds(seconds)
                        .messageAttributeNames("All")
                        .messageSystemAttributeNamesWithStrings("All"))
                .messages();
    }

    void delete(String url, Message message) {
        sqs.deleteMessage(request -> request.queueUrl(url).receiptHandle(message.receiptHandle()));
    }

    void setVisibility(String url, Message message, int seconds) {
        sqs.changeMessageVisibility(request ->
                request.queueUrl(url).receiptHandle(message.receiptHandle()).visibilityTimeout(seconds));
    }

    static MessageAttributeValue attribute(String type, String value) {
        var attribute = MessageAttributeValue.builder().dataType(type);
        return (type.startsWith("Binary")
                        ? attribute.binaryValue(SdkBytes.fromUtf8String(value))
                        : attribute.stringValue(value))
                .build();
    }

    static void assertFails(String code, String text, ThrowingCallable call) {
        assertThatThrownBy(call)
                .hasMessageContaining(text)
                .isInstanceOfSatisfying(
                        SqsException.class,
                        e -> assertThat(e.awsErrorDetails().errorCode()).endsWith(code));
    }

    @Override
    public void close() {
        sqs.close();
    }
}
