/* SPDX-License-Identifier: Apache-2.0 */
import com.qcloud.cmq.client.common.TransactionStatus;
import com.qcloud.cmq.client.producer.TransactionProducer;
import java.util.Arrays;

/**
 * Sends a bad and a good message in each way with the published CMQ TCP SDK, and prints the errors. Arguments: endpoint,
 * secretId, secretKey, and any number of WAY:DESTINATION.
 */
public final class TcpSdkSends {
    private static final TransactionProducer PRODUCER = new TransactionProducer();

    public static void main(String[] arguments) {
        try {
            PRODUCER.setNameServerAddress(arguments[0]);
            PRODUCER.setSecretId(arguments[1]);
            PRODUCER.setSecretKey(arguments[2]);
            PRODUCER.setRequestTimeoutMS(20_000);
            PRODUCER.start();
            for (var i = 3; i < arguments.length; i++) {
                var parts = arguments[i].split(":");
                System.out.println(send(parts[0], parts[1], "bad-TCP-" + parts[0]));
                System.out.println(send(parts[0], parts[1], "TCP-" + parts[0]));
            }
            System.exit(0);
        } catch (Throwable e) {
            e.printStackTrace();
            System.exit(1);
        }
    }

    private static String send(String way, String to, String word) throws Exception {
        switch (way) {
            case "BATCHED":
                return PRODUCER.batchSend(to, Arrays.asList("companion", word)).getErrorMessage();
            case "DELAYED":
                return PRODUCER.send(to, word, 1).getErrorMsg();
            case "LARGE":
                return PRODUCER.send(to, word + " " + "x".repeat(300_000)).getErrorMsg();
            case "HALF":
                TransactionProducer.setChecker(to, message -> TransactionStatus.SUCCESS);
                return PRODUCER.sendTransactionMessage(to, word, (body, any) -> TransactionStatus.SUCCESS, "").getErrorMsg();
            case "PUBLISHED":
                return PRODUCER.publish(to, word, Arrays.asList("tag")).getErrorMsg();
            default:
                return PRODUCER.send(to, word).getErrorMsg();
        }
    }
}
