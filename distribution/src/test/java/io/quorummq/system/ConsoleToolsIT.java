/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.config.Port;
import io.quorummq.core.credential.Credential;
import io.quorummq.testing.LongGroup;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.time.ZoneId;
import java.util.Base64;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.stream.Stream;
import org.apache.activemq.artemis.jms.client.ActiveMQConnectionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.Keys;

/** Tests the console's tools for messages, and that every screen is accessible. */
@Tag("timing")
@LongGroup.Packages
final class ConsoleToolsIT extends ShardedConsoleFixture {
    @Test
    void deadLetterIsFoundSharedEditedAndRedriven() throws Exception {
        createDeadLetters("orders", "{\"order\":4710}", "{\"order\":4711,\"quantity\":0}");
        show("Dead letters").awaitText("received once failed: 2").click("orders-dead", "Browse 2");
        browser.fill("text", "4711").click("Search").awaitNoText("4710").clickFirst("4711", "button");

        browser.openInNewTab(browser.awaitText("Origin ID").url())
                .awaitText("\"quantity\": 0")
                .click("Edit and redrive…");
        browser.fill("msgBody", "{\"order\":4711,\"quantity\":1}")
                .click("Add property")
                .fill("propertyName.1", "checked");
        browser.fill("propertyValue.1", "yes")
                .screenshot("edit")
                .click("Save and redrive")
                .awaitText("Replaced 1 message.");

        awaitBodies("orders", "{\"order\":4711,\"quantity\":1}");
        awaitBodies("orders-dead", "{\"order\":4710}");
        showQueue("orders")
                .click("Messages")
                .clickFirst("4711", "button")
                .awaitText("editedBy operator", "checked yes");
        browser.click("Edit…")
                .click("Remove")
                .awaitCondition("document.activeElement.innerText === 'Add property'")
                .click("Save")
                .awaitText("Replaced 1 message.");
        browser.clickFirst("4711", "button").awaitText("\"quantity\": 1").awaitNoText("checked");
    }

    @Test
    void messagesOfEveryStateAreListedAndDelayedOnesAreChanged() {
        createQueue("coupons", "held");
        call("ReceiveMessage", "queueName", "coupons", "pollingWaitSeconds", "20", "visibilityTimeout", "600");
        Stream.of("spring", "summer")
                .forEach(body -> call("SendMessage", "queueName", "coupons", "msgBody", body, "delaySeconds", "3600"));

        showQueue("coupons").click("Messages").awaitText("held leased", "spring delayed until");
        browser.clickFirst("spring", "button")
                .click("Cancel delivery…")
                .click("Delete the message")
                .awaitText("Deleted the message.");
        browser.awaitNoText("spring")
                .clickFirst("summer", "button")
                .click("Reschedule…")
                .fill("delaySeconds", "90d")
                .click("Reschedule");
        browser.awaitText("Due "
                        + LocalDate.now(ZoneId.systemDefault()).plusDays(90).getYear())
                .click("Deliver now…")
                .click("Deliver now");

        awaitBodies("coupons", "summer");
    }

    @Test
    void exportIsImportedOnceAndABinaryBodyIsDownloaded(@TempDir Path directory) throws Exception {
        var photo = new byte[600_000];
        new Random(1).nextBytes(photo);
        call("DeclareQueue", "queueName", "source");
        call("DeclareQueue", "queueName", "target");
        call("PutMessage", "queueName", "source", "msgBody", "grüße");
        showQueue("source").downloadTo(directory).click("Send…").click("More options");
        browser.upload("file", Files.write(directory.resolve("photo"), photo))
                .click("Send")
                .awaitText("Sent message");
        browser.click("Messages")
                .click("Export…")
                .awaitText("Selected 2 messages")
                .click("Export")
                .awaitText("Exported 2 messages.");
        var file = awaitDownload(directory, ".jsonl");
        var asPowerShellSavesIt = Files.writeString(
                directory.resolve("copy"),
                "\uFEFF" + Files.readString(file).replace("\n", "\r\n"),
                StandardCharsets.UTF_16LE);

        showQueue("target")
                .downloadTo(directory)
                .click("Import…")
                .upload("file", asPowerShellSavesIt)
                .click("Import")
                .awaitText("Imported 2 messages.");
        browser.click("Import…").upload("file", file).click("Import").awaitText("Imported 0 messages. Skipped");
        browser.click("Import…").upload("file", Files.writeString(directory.resolve("bad"), "{\"body\": \"x\"\n"));
        browser.click("Import").awaitText("ine 1").click("Cancel");

        browser.click("Messages")
                .awaitText("grüße", "Messages 2 ")
                .clickFirst("binary", "button")
                .click("Download");
        assertThat(awaitDownload(directory, ".bin")).hasBinaryContent(photo);
    }

    private static Path awaitDownload(Path directory, String suffix) {
        return await().atMost(TestCluster.PATIENCE)
                .until(
                        () -> {
                            try (var files = Files.list(directory)) {
                                return files.filter(file -> file.toString().endsWith(suffix))
                                        .findAny();
                            }
                        },
                        Optional::isPresent)
                .orElseThrow();
    }

    @Test
    void tailConsumesNothingAndALeaderChangeIsReported() throws Exception {
        createQueue("watched");
        createQueue("slow", "1", "2", "3", "4", "5", "6", "7", "8", "9");
        showQueue("watched").click("Tail").awaitText("Waiting for new messages");
        call("SendMessage", "queueName", "watched", "msgBody", "early");
        browser.awaitText("early", "1 message so far").screenshot("tail");
        awaitBodies("watched", "early");

        changeLeader();
        browser.awaitText("the tail was interrupted");
        call("SendMessage", "queueName", "watched", "msgBody", "late");
        browser.awaitText("late", "2 messages so far");

        var lines =
                String.join("", Collections.nCopies(500, "{\"body\": \"x\"}\n")).getBytes(StandardCharsets.UTF_8);
        call(
                "ImportMessages",
                "queueName",
                "slow",
                "lines",
                Base64.getUrlEncoder().encodeToString(lines));
        showQueue("slow")
                .click("Messages")
                .click("Move…")
                .fill("targetQueue", "watched")
                .fill("rate", "1")
                .click("Move");
        browser.awaitText("Move every message of slow: running.")
                .click("Stop")
                .awaitText("Move every message of slow: partly done.", "It was stopped");
        browser.click("Move…")
                .fill("targetQueue", "watched")
                .fill("rate", "1")
                .click("Move")
                .awaitText("Move every message of slow: running.");
        changeLeader();
        browser.awaitText("Move every message of slow: unknown.");
    }

    private static void changeLeader() throws Exception {
        var before = cluster.awaitLeader(1, TestCluster.PATIENCE);
        var next = cluster.nodes().stream()
                .filter(node -> !node.equals(before))
                .findFirst()
                .orElseThrow();
        await().atMost(TestCluster.PATIENCE)
                .until(() -> next.command("cluster", "transfer", next.label(), "--shard", "1")
                        .isSuccess());
    }

    @Test
    void tenantIsCreatedOnTheChosenShard() {
        show("Tenants").click("New tenant…").fill("tenantName", "hooli");

        browser.choose("Shard 1").click("Create").awaitText("hooli 1 0");
    }

    @Test
    void previewShowsWhenEachAttemptHappens() throws Exception {
        createQueue("retried");

        showQueue("retried").click("Attributes").fill("maxReceiveCount", "5").fill("retryDelayMillis", "10s");
        browser.fill("retryMultiplier", "3").fill("maxRetryDelayMillis", "2m").click("Preview…");
        var schedule = "2 10s 10s 3 30s 40s 4 1m 30s 2m 10s 5 2m 4m 10s";
        browser.awaitText(schedule, "After 5 failed attempts, a message moves to DLQ.")
                .screenshot("retries");
        browser.click("Save").awaitText("Retries in effect", schedule);
    }

    @Test
    void userScreenListsItsSubscriptionsAndConnections() throws Exception {
        addUser("AKIDreader", "--consume news --send digest");
        call("CreateQueue", "tenant", "default", "queueName", "digest");
        call("CreateTopic", "tenant", "default", "topicName", "news");
        call(
                "Subscribe",
                "tenant",
                "default",
                "topicName",
                "news",
                "subscriptionName",
                "other",
                "protocol",
                "queue",
                "endpoint",
                "digest");
        var leader = cluster.awaitLeader(TestCluster.PATIENCE);
        try (var own = cluster.cmq(leader, new Credential("AKIDreader", KEY));
                var factory = new ActiveMQConnectionFactory("tcp://" + leader.at(Port.CORE));
                var connection = factory.createContext("AKIDreader", KEY)) {
            connection.setClientID("reading-app");
            own.call(
                            "Subscribe",
                            Map.of(
                                    "topicName",
                                    "news",
                                    "subscriptionName",
                                    "mine",
                                    "protocol",
                                    "queue",
                                    "endpoint",
                                    "digest"))
                    .join();

            // The entry Shards appears late, and moves the following ones.
            logIn("operator", KEY)
                    .awaitText("Shards")
                    .click("Users")
                    .click("AKIDreader")
                    .awaitText("news mine digest", "reading-app")
                    .awaitNoText("other");
            browser.screenshot("user")
                    .click("Remove…")
                    .awaitText("Open connections 1", "Subscriptions that stop delivering 1");
        }
    }

    /** Each step is a control that is reached with Tab. A step that ends in an ellipsis opens a dialog, which Escape closes. */
    @Test
    void everyScreenWorksByKeyboardAndOnAPhoneAndPassesAxe() throws Exception {
        createDeadLetters("a11y", "one");
        call("SendMessage", "queueName", "a11y", "msgBody", "later", "delaySeconds", "3600");
        call("SetQueueAttributes", "queueName", "a11y", "retryDelayMillis", "1000", "rewindSeconds", "600");
        call("CreateTopic", "topicName", "alerts");
        call("Subscribe", "topicName", "alerts", "subscriptionName", "all", "protocol", "queue", "endpoint", "a11y");
        addUser("assistant", "--tenant acme --send a11y");
        browser.open(origin()).assertAccessible();
        show("Overview").awaitText("Needs attention").assertAccessible();

        for (var step : """
            Queues, New queue…, a11y, Send…, Import…, Purge…, Delete…, Pause…, Rewind…, Tail, Balance, Attributes, \
            Address settings, Trace, Messages, Export…, Move…, Topics, New topic…, alerts, Publish…, Subscribe…, Change…, \
            Delete topic…, Attributes, Dead letters, Discard…, Connections, Shards, Make leader…, Tenants, New tenant…, Limits…, \
            Users, New user…, assistant, Roles…, Rotate key…, Remove…""".split(", ", -1)) {
            browser.reachByKeyboard(step).assertAccessible();
            if (step.endsWith("…")) {
                browser.awaitCondition("!!document.activeElement.closest('dialog')")
                        .press(Keys.ESCAPE);
                browser.awaitCondition("document.activeElement.innerText.trim() === '" + step + "'");
            }
        }
        showQueue("a11y").click("Messages").clickFirst("later", "button").assertAccessible();
        browser.reachByKeyboard("Edit…")
                .assertAccessible()
                .reachByKeyboard("Save")
                .awaitText("You have not changed anything.");
        browser.assertAccessible()
                .press(Keys.ESCAPE)
                .reachByKeyboard("Deliver now…")
                .reachByKeyboard("Deliver now");
        browser.awaitText("State visible")
                .press(Keys.ESCAPE)
                .awaitText("The message is due now.")
                .assertAccessible();
    }
}
