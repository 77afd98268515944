/* SPDX-License-Identifier: Apache-2.0 */
import com.qcloud.cmq.client.common.ClientConfig;
import com.qcloud.cmq.client.consumer.Consumer;
import com.qcloud.cmq.client.producer.Producer;
import java.io.IOException;
import java.net.Socket;
import java.net.URI;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/**
 * Uses the published CMQ TCP SDK before and after its only name server is killed. Arguments: endpoint, secretId,
 * secretKey, and the process ID of the node at that endpoint. The queue "failover" must exist.
 */
public final class TcpSdkFailover {
    private static final String QUEUE = "failover";
    private static final Producer PRODUCER = new Producer();
    private static final Consumer CONSUMER = new Consumer();

    public static void main(String[] arguments) {
        try {
            for (ClientConfig client : List.of(PRODUCER, CONSUMER)) {
                client.setNameServerAddress(arguments[0]);
                client.setSecretId(arguments[1]);
                client.setSecretKey(arguments[2]);
                client.setRequestTimeoutMS(20_000);
            }
            PRODUCER.start();
            CONSUMER.start();
            roundTrip("before");
            kill(Long.parseLong(arguments[3]), URI.create(arguments[0]));
            for (var i = 0; i < 20; i++) {
                roundTrip("after " + i);
            }
            System.exit(0);
        } catch (Throwable e) {
            e.printStackTrace();
            System.exit(1);
        }
    }

    private static void kill(long process, URI endpoint) throws Exception {
        ProcessHandle.of(process).orElseThrow().destroyForcibly();
        while (true) {
            try (var socket = new Socket(endpoint.getHost(), endpoint.getPort())) {
                LockSupport.parkNanos(10_000_000);
            } catch (IOException gone) {
                return;
            }
        }
    }

    private static void roundTrip(String body) throws Exception {
        require(PRODUCER.send(QUEUE, body).getReturnCode() == 0, "send " + body);
        var message = CONSUMER.receiveMsg(QUEUE).getMessage();
        require(message != null && message.getData().equals(body), "receive " + body);
        require(CONSUMER.deleteMsg(QUEUE, message.getReceiptHandle()).getReturnCode() == 0, "delete " + body);
    }

    private static void require(boolean isDone, String what) {
        if (!isDone) {
            throw new AssertionError("failed to " + what);
        }
    }
}
