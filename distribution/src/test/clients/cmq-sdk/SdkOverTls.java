/* SPDX-License-Identifier: Apache-2.0 */
import com.qcloud.cmq.Account;
import com.qcloud.cmq.QueueMeta;

/**
 * Uses the published CMQ SDK to create a queue, publish a text to it, and then receive and delete the reply from
 * another queue. Arguments: endpoint, secretId, secretKey, text, queue to write, queue to read.
 */
public final class SdkOverTls {
    private SdkOverTls() {}

    public static void main(String[] arguments) throws Exception {
        var account = new Account(arguments[0], arguments[1], arguments[2]);
        account.createQueue(arguments[4], new QueueMeta());
        account.createTopic("news", 65_536);
        account.createSubscribe("news", "all", arguments[4], "queue");
        account.getTopic("news").publishMessage(arguments[3]);
        var replies = account.getQueue(arguments[5]);
        var reply = replies.receiveMessage();
        replies.deleteMessage(reply.receiptHandle);
        System.out.println("received " + reply.msgBody);
    }
}
