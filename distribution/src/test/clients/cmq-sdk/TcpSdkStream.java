/* SPDX-License-Identifier: Apache-2.0 */
import com.qcloud.cmq.client.common.ClientConfig;
import com.qcloud.cmq.client.consumer.Consumer;
import com.qcloud.cmq.client.producer.Producer;
import java.util.List;

/**
 * Sends numbers to queues in turn and receives them, with the published CMQ TCP SDK, and prints each outcome. After the first
 * byte of its standard input it only receives. Arguments: endpoint, secretId, secretKey, and the queues.
 */
public final class TcpSdkStream {
    private static final long PAUSE_MILLIS = 50;
    private static final Producer PRODUCER = new Producer();
    private static final Consumer CONSUMER = new Consumer();

    public static void main(String[] arguments) throws Exception {
        for (ClientConfig client : List.of(PRODUCER, CONSUMER)) {
            client.setNameServerAddress(arguments[0]);
            client.setSecretId(arguments[1]);
            client.setSecretKey(arguments[2]);
            client.setRequestTimeoutMS(20_000);
        }
        CONSUMER.setPollingWaitSeconds(1);
        PRODUCER.start();
        CONSUMER.start();
        var queues = List.of(arguments).subList(3, arguments.length);
        queues.forEach(queue -> new Thread(() -> receive(queue)).start());
        for (var number = 0; System.in.available() == 0; number++) {
            send(queues.get(number % queues.size()), number);
            Thread.sleep(PAUSE_MILLIS);
        }
        System.out.println("finished");
    }

    private static void send(String queue, int number) {
        try {
            var code = PRODUCER.send(queue, Integer.toString(number)).getReturnCode();
            System.out.println(code == 0 ? "sent " + number : "rejected " + number + " with " + code);
        } catch (Exception e) {
            System.out.println("failed " + number + " with " + e);
        }
    }

    private static void receive(String queue) {
        while (true) {
            try {
                var message = CONSUMER.receiveMsg(queue).getMessage();
                if (message != null) {
                    System.out.println("received " + message.getData() + " " + message.getMessageId() + " " + queue);
                    CONSUMER.deleteMsg(queue, message.getReceiptHandle());
                }
            } catch (Exception e) {
                System.out.println("failed to receive with " + e);
                java.util.concurrent.locks.LockSupport.parkNanos(PAUSE_MILLIS * 1_000_000);
            }
        }
    }
}
