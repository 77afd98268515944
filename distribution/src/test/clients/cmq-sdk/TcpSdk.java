/* SPDX-License-Identifier: Apache-2.0 */
import java.util.Arrays;
import com.qcloud.cmq.client.cloudapi.CloudApiManager;
import com.qcloud.cmq.client.cloudapi.SubscribeConfig;
import com.qcloud.cmq.client.common.ClientConfig;
import com.qcloud.cmq.client.common.TransactionStatus;
import com.qcloud.cmq.client.consumer.BatchDeleteCallback;
import com.qcloud.cmq.client.consumer.BatchDeleteResult;
import com.qcloud.cmq.client.consumer.BatchReceiveCallback;
import com.qcloud.cmq.client.consumer.BatchReceiveResult;
import com.qcloud.cmq.client.consumer.Consumer;
import com.qcloud.cmq.client.consumer.DeleteCallback;
import com.qcloud.cmq.client.consumer.DeleteResult;
import com.qcloud.cmq.client.consumer.Message;
import com.qcloud.cmq.client.consumer.ReceiveCallback;
import com.qcloud.cmq.client.consumer.ReceiveResult;
import com.qcloud.cmq.client.producer.BatchPublishCallback;
import com.qcloud.cmq.client.producer.BatchPublishResult;
import com.qcloud.cmq.client.producer.BatchSendCallback;
import com.qcloud.cmq.client.producer.BatchSendResult;
import com.qcloud.cmq.client.producer.PublishCallback;
import com.qcloud.cmq.client.producer.PublishResult;
import com.qcloud.cmq.client.producer.SendCallback;
import com.qcloud.cmq.client.producer.SendResult;
import com.qcloud.cmq.client.producer.TransactionProducer;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * Exercises every call of the published CMQ TCP SDK. Arguments: endpoint, secretId, secretKey. The topics "tags" and
 * "keys" and the queue "halves" must exist.
 */
public final class TcpSdk {
    private static final BlockingQueue<Object> HEARD = new LinkedBlockingQueue<>();
    private static final TransactionProducer PRODUCER = new TransactionProducer();
    private static final Consumer CONSUMER = new Consumer();
    private static final CloudApiManager MANAGER = new CloudApiManager();

    public static void main(String[] arguments) {
        try {
            for (ClientConfig client : List.of(PRODUCER, CONSUMER)) {
                client.setNameServerAddress(arguments[0]);
                client.setSecretId(arguments[1]);
                client.setSecretKey(arguments[2]);
                client.setRequestTimeoutMS(20_000);
            }
            MANAGER.setCloudApiAddress(arguments[0]);
            MANAGER.setSecretId(arguments[1]);
            MANAGER.setSecretKey(arguments[2]);
            MANAGER.setRequestTimeoutMS(20_000);
            MANAGER.start();
            PRODUCER.start();
            CONSUMER.start();
            MANAGER.createQueueAndSubscribe("tcp", "tags", "all");
            same(1, MANAGER.countQueue("tcp", 0, 10));
            same("tcp", MANAGER.describeQueue("tcp", 0, 10).get(0).getQueueName());
            same(30, MANAGER.describeQueueAttributes("tcp").getVisibilityTimeout());
            queues();
            callbacks();
            topics();
            transactions();
            MANAGER.deleteQueue("tcp");
            same(10100, PRODUCER.send("tcp", "late").getReturnCode());
            System.exit(0);
        } catch (Throwable e) {
            e.printStackTrace();
            System.exit(1);
        }
    }

    private static void queues() throws Exception {
        var text = "\u4f60\u597d".repeat(10_000);
        var id = PRODUCER.send("tcp", text).getMsgId();
        var got = CONSUMER.receiveMsg("tcp").getMessage();
        same(List.of(id, text), List.of(got.getMessageId(), got.getData()));
        same(0, CONSUMER.deleteMsg("tcp", got.getReceiptHandle()).getReturnCode());
        same(10260, CONSUMER.deleteMsg("tcp", got.getReceiptHandle()).getReturnCode());
        // Use another queue, because queues created by the SDK's manager accept messages of one megabyte.
        same(10230, PRODUCER.send("halves", text + text).getReturnCode());
        same(0, PRODUCER.send("tcp", "later", 3600).getReturnCode());
        // This waits longer than the client's heartbeat interval.
        same(10200, CONSUMER.receiveMsg("tcp", 4).getReturnCode());
        same(2, PRODUCER.batchSend("tcp", List.of("a", "b")).getMsgIdList().size());
        var partly = CONSUMER.batchDeleteMsg(
                "tcp", List.of(CONSUMER.receiveMsg("tcp").getMessage().getReceiptHandle(), 7L));
        same(
                List.of(10150, 7L),
                List.of(partly.getReturnCode(), partly.getErrorList().get(0).getReceiptHandle()));
        drain("b");
    }

    private static void callbacks() throws Exception {
        CONSUMER.receiveMsg("tcp", 20, heardBy(ReceiveCallback.class));
        PRODUCER.send("tcp", "awaited");
        CONSUMER.deleteMsg(
                "tcp", next(ReceiveResult.class).getMessage().getReceiptHandle(), heardBy(DeleteCallback.class));
        same(0, next(DeleteResult.class).getReturnCode());
        PRODUCER.send("tcp", "a", heardBy(SendCallback.class));
        same(0, next(SendResult.class).getReturnCode());
        CONSUMER.batchReceiveMsg("tcp", heardBy(BatchReceiveCallback.class));
        CONSUMER.batchDeleteMsg(
                "tcp", handles(next(BatchReceiveResult.class).getMessageList()), heardBy(BatchDeleteCallback.class));
        same(0, next(BatchDeleteResult.class).getReturnCode());
        PRODUCER.batchSend("tcp", List.of("b", "c"), heardBy(BatchSendCallback.class));
        same(0, next(BatchSendResult.class).getReturnCode());
        drain("b", "c");
    }

    private static void topics() throws Exception {
        var subscription = new SubscribeConfig();
        subscription.setTopicName("keys");
        subscription.setSubscriptionName("eu");
        subscription.setProtocol("queue");
        subscription.setEndpoint("tcp");
        subscription.setBindingKey(List.of("eu.*"));
        MANAGER.createSubscribe(subscription);
        PRODUCER.publish("tags", "a");
        PRODUCER.publish("tags", "b", List.of("red"));
        PRODUCER.batchPublish("tags", List.of("c", "d"), List.of("red"));
        PRODUCER.publish("keys", "e", "eu.de", heardBy(PublishCallback.class));
        same(0, next(PublishResult.class).getReturnCode());
        PRODUCER.batchPublish("keys", List.of("f"), "eu.fr", heardBy(BatchPublishCallback.class));
        same(0, next(BatchPublishResult.class).getReturnCode());
        same(10730, PRODUCER.publish("keys", "g", "us.ny").getReturnCode());
        drain("a", "b", "c", "d", "e", "f");
        MANAGER.deleteSubscribe("keys", "eu");
    }

    private static void transactions() throws Exception {
        CONSUMER.subscribe("halves", (queue, messages) -> {
            messages.forEach(message -> HEARD.add(message.getData()));
            return handles(messages);
        });
        TransactionProducer.setChecker("halves", message -> TransactionStatus.SUCCESS);
        PRODUCER.setFirstCheckInterval(600_000);
        // The SDK searches these lists for null, which List.of does not allow.
        PRODUCER.batchSendTransactionMessages(
                "halves",
                Arrays.asList("dropped", "kept"),
                Arrays.asList((body, any) -> TransactionStatus.FAIL, (body, any) -> TransactionStatus.SUCCESS),
                Arrays.asList("", ""));
        same("kept", next(String.class));
        PRODUCER.setFirstCheckInterval(1000);
        PRODUCER.sendTransactionMessage("halves", "asked", (body, any) -> TransactionStatus.UN_KNOW, "");
        same("asked", next(String.class));
        CONSUMER.unSubscribe("halves");
    }

    private static void drain(String... bodies) throws Exception {
        var got = new ArrayList<String>();
        while (got.size() < bodies.length) {
            var batch = CONSUMER.batchReceiveMsg("tcp", 16);
            same(0, batch.getReturnCode());
            batch.getMessageList().forEach(message -> got.add(message.getData()));
            same(
                    0,
                    CONSUMER.batchDeleteMsg("tcp", handles(batch.getMessageList()))
                            .getReturnCode());
        }
        same(List.of(bodies), got);
    }

    private static List<Long> handles(List<Message> messages) {
        return messages.stream().map(Message::getReceiptHandle).toList();
    }

    private static <T> T heardBy(Class<T> callback) {
        return callback.cast(Proxy.newProxyInstance(
                callback.getClassLoader(),
                new Class<?>[] {callback},
                (proxy, method, results) -> HEARD.add(results[0])));
    }

    private static <T> T next(Class<T> kind) throws InterruptedException {
        return kind.cast(HEARD.poll(20, TimeUnit.SECONDS));
    }

    private static void same(Object expected, Object actual) {
        if (!Objects.equals(expected, actual)) {
            throw new AssertionError(actual + " instead of " + expected);
        }
    }
}
