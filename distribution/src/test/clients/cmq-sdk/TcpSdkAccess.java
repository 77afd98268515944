/* SPDX-License-Identifier: Apache-2.0 */
import com.qcloud.cmq.client.common.ClientConfig;
import com.qcloud.cmq.client.consumer.Consumer;
import com.qcloud.cmq.client.producer.Producer;
import java.util.List;

/**
 * Sends to and receives from each queue with the published CMQ TCP SDK, and prints the codes. Arguments: endpoint, secretId,
 * secretKey, and the queues.
 */
public final class TcpSdkAccess {
    public static void main(String[] arguments) {
        try {
            var producer = new Producer();
            var consumer = new Consumer();
            for (ClientConfig client : List.of(producer, consumer)) {
                client.setNameServerAddress(arguments[0]);
                client.setSecretId(arguments[1]);
                client.setSecretKey(arguments[2]);
                client.setRequestTimeoutMS(20_000);
            }
            producer.start();
            consumer.start();
            for (var queue : List.of(arguments).subList(3, arguments.length)) {
                System.out.println("send " + queue + " " + producer.send(queue, "TCP").getReturnCode());
                var received = consumer.receiveMsg(queue, 10);
                var code = received.getReturnCode();
                if (code == 0) {
                    code = consumer.deleteMsg(queue, received.getMessage().getReceiptHandle()).getReturnCode();
                }
                System.out.println("consume " + queue + " " + code);
            }
            System.exit(0);
        } catch (Throwable e) {
            e.printStackTrace();
            System.exit(1);
        }
    }
}
