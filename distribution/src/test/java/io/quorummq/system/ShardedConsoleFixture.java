/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.cmqclient.CmqClient;
import io.quorummq.cmqclient.CmqReply;
import io.quorummq.config.Port;
import io.quorummq.console.Browser;
import io.quorummq.localcluster.LocalCluster;
import io.quorummq.localcluster.LocalNode;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;

/**
 * A browser on a follower of three nodes with two shards. The tenant {@code acme} lives on shard 1 and {@code globex} on
 * shard 0. The tests of a class share the cluster, so each uses names of its own.
 */
abstract class ShardedConsoleFixture {
    static final String KEY = "keyOfTheTestUser";

    @AutoClose
    static Browser browser;

    @AutoClose
    static LocalCluster cluster;

    @AutoClose
    private static CmqClient cmq;

    private static LocalNode node;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        browser = new Browser();
        cluster = TestCluster.in(directory).create();
        cluster.disableLeaderBalancing();
        cluster.startAll();
        cluster.awaitHealthy(TestCluster.PATIENCE);
        node = cluster.followers().getFirst();
        run("shard add");
        run("tenant create acme --shard 1");
        run("tenant create globex --shard 0");
        addUser("operator", "--role quorummq-admin");
        cmq = cluster.cmq(node);
    }

    @AfterEach
    void noScriptHasFailed() {
        assertThat(browser.errors()).isEmpty();
    }

    static String run(String words) throws Exception {
        var done = node.command(words.split(" "));
        assertThat(done.exitCode()).as(done.err()).isZero();
        return done.out();
    }

    static void addUser(String name, String options) throws Exception {
        run("credential add " + name + " --secret-key=" + KEY + " " + options);
    }

    /** Calls an action in the tenant {@code acme}, unless the alternating names and values name another. */
    static CmqReply call(String action, String... parameters) {
        var all = new HashMap<>(Map.of("tenant", "acme"));
        for (var i = 0; i < parameters.length; i += 2) {
            all.put(parameters[i], parameters[i + 1]);
        }
        return cmq.call(action, all).join();
    }

    static void createQueue(String name, String... bodies) {
        call("CreateQueue", "queueName", name);
        Stream.of(bodies).forEach(body -> call("SendMessage", "queueName", name, "msgBody", body));
    }

    /** Creates a queue whose messages have failed once and are now in the queue {@code NAME-dead}. */
    static void createDeadLetters(String name, String... bodies) {
        createQueue(name + "-dead");
        createQueue(name, bodies);
        call("SetQueueAttributes", "queueName", name, "deadLetterPolicy", policy(name + "-dead", 1));
        for (var _ : bodies) {
            var handle = call("ReceiveMessage", "queueName", name, "pollingWaitSeconds", "20")
                    .text("receiptHandle");
            call("ReleaseMessage", "queueName", name, "receiptHandle", handle);
        }
        awaitBodies(name + "-dead", bodies);
    }

    static String policy(String queue, int receives) {
        return "{\"deadLetterQueue\":\"%s\",\"policy\":0,\"maxReceiveCount\":%d}".formatted(queue, receives);
    }

    /** Waits until these are the bodies of the visible messages. */
    static void awaitBodies(String queue, String... bodies) {
        await().atMost(TestCluster.PATIENCE)
                .untilAsserted(() -> assertThat(call("BrowseMessages", "queueName", queue, "limit", "100")
                                .objects("msgList"))
                        .map(message -> message.get("body"))
                        .containsExactlyInAnyOrder((Object[]) bodies));
    }

    static String origin() {
        return "http://" + node.at(Port.ADMIN);
    }

    static Browser logIn(String user, String key) {
        return browser.openInNewTab("about:blank")
                .open(origin())
                .fill("user", user)
                .fill("key", key)
                .click("Log in");
    }

    /** Logs in as an administrator, and opens a screen of the tenant {@code acme}. */
    static Browser show(String screen) {
        return logIn("operator", KEY).chooseTenant("acme").click(screen);
    }

    static Browser showQueue(String name) {
        return show("Queues").click(name).awaitText("Depth");
    }
}
