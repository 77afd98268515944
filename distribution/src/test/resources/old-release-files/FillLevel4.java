/* SPDX-License-Identifier: Apache-2.0 */

import io.quorummq.cmqclient.CmqClient;
import io.quorummq.cmqclient.CmqClientSettings;
import io.quorummq.cmqclient.CmqReply;
import io.quorummq.core.credential.Credential;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.Properties;
import java.util.Random;
import org.apache.qpid.jms.JmsConnectionFactory;

/**
 * Runs after FillLevel3.java and uses the features of level 4, for StoredLevel4DataTest to find. make.sh has applied the
 * configuration, and has moved the names of the tenant "spread" that begin with "far" to a shard of their own.
 */
final class FillLevel4 {
    private static final Credential OPERATOR =
            new Credential(System.getenv("QUORUMMQ_SECRET_ID"), System.getenv("QUORUMMQ_SECRET_KEY"));

    private final Properties facts = new Properties();
    private final int portOffset;
    private final CmqClient cmq;

    private FillLevel4(int portOffset) {
        this.portOffset = portOffset;
        cmq = new CmqClient(
                URI.create("http://127.0.0.1:" + (8080 + portOffset)),
                OPERATOR,
                CmqClientSettings.DEFAULT,
                InstantSource.system(),
                new Random());
    }

    /** Takes the same arguments as Fill.java, and adds to its file. */
    public static void main(String[] arguments) throws Exception {
        var fill = new FillLevel4(Integer.parseInt(arguments[0]));
        var file = Path.of(arguments[2]);
        try (var in = Files.newBufferedReader(file)) {
            fill.facts.load(in);
        }
        try (fill.cmq) {
            fill.pausedQueue();
            fill.orderedGroups();
            fill.extendedName();
            fill.messageFields();
            fill.outbox();
        }
        fill.facts.setProperty("filled-at", "" + System.currentTimeMillis());
        try (var out = Files.newBufferedWriter(file)) {
            fill.facts.store(out, null);
        }
    }

    private void pausedQueue() {
        call("CreateQueue queueName=paused");
        call("SetAckTimeout queueName=paused ackTimeoutSeconds=120");
        call("SendMessage queueName=paused msgBody=waiting");
        call("PauseQueue queueName=paused");
    }

    /** The first message of the group "a" is leased. */
    private void orderedGroups() {
        call("CreateQueue queueName=grouped orderedGroups=1 visibilityTimeout=43200");
        for (var body : new String[] {"a1", "a2", "b1"}) {
            call("SendMessage queueName=grouped msgBody=" + body + " groupId=" + body.charAt(0));
        }
        facts.setProperty(
                "grouped.handle",
                call("ReceiveMessage queueName=grouped pollingWaitSeconds=20").text("receiptHandle"));
    }

    private void extendedName() {
        call("CreateQueue queueName=com.acme.orders visibilityTimeout=77");
    }

    private void messageFields() {
        call("CreateQueue queueName=fields");
        call("SendMessage queueName=fields msgBody=AAH/ msgBodyEncoding=base64 correlationId=4711 priority=7"
                + " properties={\"items\":3}");
    }

    /** The applied configuration limits far-full, so most of its messages wait on the producer's shard. */
    private void outbox() {
        call("CreateQueue queueName=near tenant=spread");
        call("CreateQueue queueName=far-full tenant=spread");
        var factory = new JmsConnectionFactory("amqp://127.0.0.1:" + (5672 + portOffset));
        try (var jms = factory.createContext("AKIDspread", "keyOfTheSpread")) {
            jms.createProducer().send(jms.createQueue("near"), "at home");
            for (var i = 0; i < 20; i++) {
                jms.createProducer().send(jms.createQueue("far-full"), i + " " + "x".repeat(2000));
            }
        }
        while (call("GetQueueAttributes queueName=far-full tenant=spread").number("activeMsgNum") == 0) {
            Thread.onSpinWait();
        }
    }

    private CmqReply call(String request) {
        var words = request.split(" ");
        var parameters = new HashMap<String, String>();
        for (var i = 1; i < words.length; i++) {
            parameters.put(words[i].split("=", 2)[0], words[i].split("=", 2)[1]);
        }
        return cmq.call(words[0], parameters).join();
    }
}
