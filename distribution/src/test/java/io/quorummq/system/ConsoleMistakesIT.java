/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.config.Port;
import io.quorummq.console.ConsoleClient;
import io.quorummq.core.credential.Credential;
import io.quorummq.rest.action.NativeRequests;
import io.quorummq.testing.LongGroup;
import java.nio.file.Path;
import org.apache.activemq.artemis.jms.client.ActiveMQConnectionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.Keys;

/** Tests that the console acts on the right thing and reports the right outcome when something is not as expected. */
@Tag("timing")
@LongGroup.Packages
final class ConsoleMistakesIT extends ShardedConsoleFixture {
    @Test
    void linkAndDialogNameTheTenant() {
        createQueue("shared", "of acme");
        call("DeclareQueue", "queueName", "shared", "tenant", "default");
        call("DeclareQueue", "queueName", "shared", "tenant", "globex");
        call("PutMessage", "queueName", "shared", "msgBody", "of default", "tenant", "default");
        var link = showQueue("shared").click("Messages").awaitText("of acme").url();

        browser.openInNewTab(link)
                .awaitText("of acme")
                .click("Purge…")
                .awaitText("Purge shared Tenant acme", "Messages 1,");
        browser.click("Purge").awaitText("Purged 1 message.");

        awaitBodies("shared");
        assertThat(call("BrowseMessages", "queueName", "shared", "tenant", "default")
                        .objects("msgList"))
                .hasSize(1);
        browser.chooseTenant("globex").awaitText("New queue…").awaitNoText("Purge…");
    }

    @Test
    void formReportsAnotherOperatorsChangeAndDoesNotUndoIt() {
        createQueue("edited");
        createQueue("first-dead");
        createQueue("second-dead");
        call("SetQueueAttributes", "queueName", "edited", "deadLetterPolicy", policy("first-dead", 3));
        showQueue("edited")
                .click("Attributes")
                .fill("maxReceiveCount", "5")
                .click("Preview…")
                .awaitText("3 → 5");
        call("SetQueueAttributes", "queueName", "edited", "deadLetterPolicy", policy("second-dead", 4));

        browser.click("Save").awaitText("Nothing was done", "Someone else has changed this to: 4");
        browser.click("Preview…")
                .awaitText("4 → 5", "moves to second-dead")
                .click("Save")
                .awaitText("Saved the attributes.");

        var saved = call("GetQueueAttributes", "queueName", "edited", NativeRequests.MARK, "1");
        assertThat(saved.text("deadLetterTarget")).isEqualTo("second-dead");
        assertThat(saved.text("deadLetterPolicy")).contains("\"maxReceiveCount\":5");
    }

    @Test
    void dialogsOfSubscriptionsTenantsAndUsersReportConflicts() throws Exception {
        createQueue("inbox");
        call("CreateTopic", "topicName", "rumors");
        call("Subscribe", "topicName", "rumors", "subscriptionName", "all", "protocol", "queue", "endpoint", "inbox");
        addUser("clerk", "--tenant acme --send inbox");

        show("Topics").click("rumors").click("Change…").awaitNoText("Loading…").fill("filterTag", "mine");
        call("SetSubscriptionAttributes", "topicName", "rumors", "subscriptionName", "all", "filterTag.1", "theirs");
        browser.click("Save")
                .awaitText("Nothing was done", "changed this to: theirs")
                .click("Cancel");

        browser.click("Tenants").click("globex", "Limits…").fill("maxTopics", "7");
        call("SetTenantAttributes", "tenant", "default", "tenantName", "globex", "maxQueues", "90");
        browser.click("Save")
                .awaitText("Nothing was done")
                .awaitCondition("document.forms[0].maxQueues.value === '90'");
        browser.click("Save").awaitText("of 90 0 of 7");

        browser.click("Users").click("clerk").click("Roles…").fill("consume", "inbox");
        run("credential set clerk --send rumors");
        browser.click("Save").awaitText("Nothing was done").awaitCondition("document.forms[0].send.value === 'rumors'");
        browser.click("Save")
                .awaitText("quorummq-consume:inbox", "quorummq-send:rumors")
                .awaitNoText("send:inbox");
    }

    @Test
    void nameWithASpaceIsNotSplitIntoGrants() throws Exception {
        show("Users")
                .click("New user…")
                .fill("user", "payer")
                .fill("send", "eu pay")
                .click("Add");

        browser.awaitErrorAt("send", "\"eu pay\" has a space");
        browser.fill("send", "orders-*").click("Add").awaitErrorAt("send", "");
        assertThat(run("credential list")).doesNotContain("payer");
    }

    @Test
    void deletionListsWhatGoesWithTheQueue() {
        createQueue("subscriber", "one", "two");
        call("CreateTopic", "topicName", "offers");
        call(
                "Subscribe",
                "topicName",
                "offers",
                "subscriptionName",
                "daily",
                "protocol",
                "queue",
                "endpoint",
                "subscriber");

        showQueue("subscriber").click("Delete…").awaitText("daily to the topic offers", "Tenant acme", "Messages 2,");
    }

    @Test
    void topicAndQueueWithATrailingSpaceAreDeleted() {
        call("CreateTopic", "topicName", "spaced");
        createQueue("padded");

        show("Topics").click("New topic…").fill("name", "spaced ").click("Create");
        browser.click("Delete topic…").click("Delete").awaitText("Deleted \"spaced");
        browser.click("Queues").click("New queue…").fill("name", "padded ").click("Create");
        browser.click("Delete…").click("Delete").awaitText("Deleted \"padded");

        assertThat(call("DescribeTopics", "searchWord", "spaced").objects("topicList"))
                .map(topic -> topic.get("topicName"))
                .containsExactly("spaced");
        assertThat(call("DescribeQueues", "searchWord", "padded").objects("queueList"))
                .map(queue -> queue.get("queueName"))
                .containsExactly("padded");
    }

    @Test
    void runningPurgeOffersNoCancelAndEndsVisibly() {
        createQueue("purged", "one");

        showQueue("purged")
                .holdResponse("PurgeQueue")
                .click("Purge…")
                .click("Purge")
                .awaitNoText("Cancel");
        browser.click("Close").click("Overview").awaitText("Purge purged: running.", "The queue still has 0 messages.");
        browser.releaseResponse().awaitText("Purge purged: done.", "Purged 1 message.");
    }

    @Test
    void failureAfterTheDialogHasClosedStays() {
        createQueue("small");
        call("SetQueueAttributes", "queueName", "small", "maxMsgSize", "1024");

        showQueue("small")
                .holdResponse("PutMessage")
                .click("Send…")
                .fill("msgBody", "x".repeat(1025))
                .click("Send");
        browser.press(Keys.ESCAPE).releaseResponse().awaitText("Send to small: failed.");

        browser.click("Topics")
                .awaitText("New topic…", "Send to small: failed.")
                .click("Dismiss")
                .awaitNoText("failed");
    }

    @Test
    void lostResponseHasAnUnknownOutcome() {
        createQueue("uncertain", "one");

        showQueue("uncertain").click("Messages").awaitText("one").holdResponse("PurgeQueue");
        browser.click("Purge…").click("Purge").loseResponse().awaitText("The outcome is unknown.");

        browser.click("Close").awaitText("Purge uncertain: unknown.", "No message matches.");
    }

    @Test
    void repeatAfterALostResponseSparesANewQueueOfThatName() {
        createQueue("reborn", "old");
        showQueue("reborn").holdResponse("RemoveQueue");
        browser.click("Delete…").click("Delete").loseResponse().awaitText("The outcome is unknown.");
        createQueue("reborn", "new");

        browser.click("Delete").awaitText("was replaced");

        awaitBodies("reborn", "new");
    }

    @Test
    void rejectedRedriveIsAFailure() throws Exception {
        createDeadLetters("gone", "one", "two");
        call("DeleteQueue", "queueName", "gone");

        show("Dead letters").click("gone-dead", "Redrive…").click("Redrive");

        browser.awaitText(
                        "source queue failed",
                        "Redrive all matches in gone-dead: failed.",
                        "Skipped 2 messages. Cause: queue gone does not exist.")
                .awaitCondition("!document.querySelector('.outcomes .good')");
        awaitBodies("gone-dead", "one", "two");
    }

    @Test
    void missingTopicIsNotFound() {
        show("Topics").openInNewTab(origin() + "/console/#/topic?tenant=acme&name=absent");

        browser.awaitText("Not found", "acme has no topic absent").awaitNoText("Publish…");
    }

    @Test
    void rewindNamesTheConsumers() throws Exception {
        createQueue("rewound");
        call("SetQueueAttributes", "queueName", "rewound", "rewindSeconds", "3600");
        call("SendMessage", "queueName", "rewound", "msgBody", "one");
        addUser("rewinder", "--tenant acme --consume rewound");
        try (var factory = new ActiveMQConnectionFactory(
                        "tcp://" + cluster.nodes().getFirst().at(Port.CORE));
                var jms = factory.createContext("rewinder", KEY)) {
            assertThat(jms.createConsumer(jms.createQueue("acme.rewound")).receive(TestCluster.PATIENCE.toMillis()))
                    .isNotNull();
            awaitBodies("rewound");

            showQueue("rewound")
                    .click("Rewind…")
                    .click("Preview")
                    .awaitText("will deliver 1 message again. Connected consumers", "127.0.0.1");
        }
    }

    @Test
    void keyIsRotatedWithAndWithoutOverlap() throws Exception {
        addUser("rotated", "--tenant acme --consume billing.#");
        var client = ConsoleClient.of(origin().replace("http://", ""));
        var first = client.loggedIn(new Credential("rotated", KEY));

        show("Users")
                .click("rotated")
                .awaitText("billing.# consume browse")
                .click("Rotate key…")
                .click("Rotate");
        var second = client.loggedIn(new Credential("rotated", shownKey()));
        assertThat(first.status("DescribeSession")).isEqualTo(200);

        browser.awaitText("2 valid keys")
                .click("Remove older key…")
                .click("Remove key")
                .awaitText("1 valid key");
        await().atMost(TestCluster.PATIENCE).until(() -> first.status("DescribeSession") == 401);
        assertThat(second.status("DescribeSession")).isEqualTo(200);

        browser.holdResponse("RotateKey")
                .click("Rotate key…")
                .choose("ends now")
                .click("Rotate");
        browser.loseResponse().awaitText("The outcome is unknown. Try this key");
        client.loggedIn(new Credential("rotated", shownKey()));
        await().atMost(TestCluster.PATIENCE).until(() -> second.status("DescribeSession") == 401);
    }

    private static String shownKey() {
        var key = browser.awaitText("Copy the key").text().replaceFirst(".* Key (\\S+).*", "$1");
        browser.click("Close");
        return key;
    }

    @Test
    void errorsAppearAtTheirFieldsInItsUnits() {
        createQueue("measured");

        showQueue("measured")
                .click("Attributes")
                .fill("visibilityTimeout", "5m")
                .click("Preview…");
        browser.awaitText("30 seconds → 5 minutes").click("Cancel");
        browser.fill("visibilityTimeout", "13h").click("Preview…");
        browser.awaitErrorAt("visibilityTimeout", "Enter 0 seconds to 12 hours.")
                .fill("visibilityTimeout", "30");
        browser.fill("maxMsgSize", "2MB").click("Preview…").awaitErrorAt("maxMsgSize", "Enter 1 KiB to 1 MiB.");
        browser.fill("maxMsgSize", "64KB")
                .fill("deadLetterQueue", "absent")
                .click("Preview…")
                .awaitErrorAt("deadLetterQueue", "");

        browser.click("Users")
                .click("New user…")
                .fill("user", "operator")
                .fill("send", "orders")
                .click("Add");
        assertThat(browser.awaitErrorAt("user", "").text()).doesNotContain("/");
    }

    @Test
    void overviewLeadsToBacklogsAndToTheProblemsOfEveryTenant() {
        createQueue("largest");
        for (var i = 0; i < 9; i++) {
            call("SendMessage", "queueName", "largest", "msgBody", "one");
        }
        call("DeclareQueue", "queueName", "halted", "tenant", "globex");
        call("PauseQueue", "queueName", "halted", "tenant", "globex");

        show("Overview")
                .awaitText(
                        "Largest backlogs Queue Messages Oldest Consumers largest 9",
                        "Tenant globex halted is paused.");
        browser.click("halted")
                .awaitText("This queue is paused")
                .awaitCondition("location.hash.includes('tenant=globex')");
    }

    @Test
    void senderSeesOnlyItsOwnActionsAndFigures() throws Exception {
        createQueue("mailbox", "mine");
        createQueue("secret", "one", "two");
        addUser("sender", "--tenant acme --send mailbox");

        logIn("sender", KEY).awaitText("1 queue", "Messages 1 ").awaitNoText("secret");
        browser.click("Queues").awaitNoText("New queue…").click("mailbox").awaitText("Send…");
        browser.awaitNoText("Purge…", "Delete…", "Pause…", "Tail", "Trace");
        browser.click("Attributes").awaitText("Visibility timeout 30 seconds").awaitNoText("Preview…");
        browser.click("Tenants").awaitText("Name acme").awaitNoText("Messages", "Limits…");

        browser.openInNewTab(origin() + "/console/#/queue?tenant=globex&name=mailbox")
                .awaitText("ermission")
                .awaitNoText("Send…");
    }

    @Test
    void discardShowsItsSelectorAndCount() {
        createDeadLetters("sorted", "one", "two", "three");

        show("Dead letters")
                .click("sorted-dead", "Browse 3")
                .fill("selector", "note IS NULL")
                .press(Keys.ENTER);
        browser.awaitCondition("location.hash.includes('selector')").click("Discard…");
        browser.awaitText("Selector note IS NULL", "Reason received once", "Selected 3 messages", "Tenant acme");
        browser.click("Discard").awaitText("Discarded 3 messages.", "No message matches.");
        browser.click("Balance").awaitText("purged or discarded on request purged 3");
    }

    @Test
    void discardTakesNoMoreThanItShows() {
        createQueue("growing", "counted");
        showQueue("growing").click("Messages").awaitText("Discard…").fill("selector", "a = '");
        browser.awaitNoText("Discard…")
                .click("Search")
                .awaitErrorAt("selector", "")
                .fill("selector", "")
                .click("Search");
        browser.awaitText("counted")
                .click("Discard…")
                .awaitText("Discard every message of growing", "Selected 1 message");
        call("SendMessage", "queueName", "growing", "msgBody", "later", "priority", "9");

        browser.holdResponse("DiscardMessages").click("Discard");
        awaitBodies("growing", "later");
        browser.loseResponse().awaitText("The outcome is unknown.", "Selected 0 messages");

        browser.click("Discard").awaitText("No message matches.");
        awaitBodies("growing", "later");
    }

    @Test
    void deletionSparesAQueueThatHasTakenTheName() {
        createQueue("namesake");
        showQueue("namesake").click("Delete…").awaitCondition("!!document.forms[0].ifRevision");
        call("DeleteQueue", "queueName", "namesake");
        createQueue("namesake", "new");

        browser.click("Delete").awaitText("Nothing was done", "was replaced");

        awaitBodies("namesake", "new");
    }

    @Test
    void consumerIsOfferedNothingThatNeedsSending() throws Exception {
        createDeadLetters("taken", "body");
        addUser("taker", "--tenant acme --consume taken-dead");

        logIn("taker", KEY).click("Dead letters").awaitText("Discard…").awaitNoText("Redrive…", "Move…");
        browser.click("Browse 1")
                .clickFirst("body", "button")
                .awaitText("Discard…")
                .awaitNoText("Edit");

        run("credential set taker --consume taken-dead --send elsewhere");
        logIn("taker", KEY).click("Dead letters").awaitText("Move…").awaitNoText("Redrive…");
        browser.click("Browse 1").awaitText("Export…").awaitNoText("Redrive…");
    }

    @Test
    void discardWaitsForItsCountAndSparesAMessageWhoseLeaseEnds() {
        createQueue("swapped", "good", "poison");
        var lease =
                call("ReceiveMessage", "queueName", "swapped", "pollingWaitSeconds", "20", "visibilityTimeout", "600");
        showQueue("swapped")
                .click("Messages")
                .choose("visible")
                .click("Search")
                .awaitNoText("good")
                .awaitText("poison");

        browser.holdResponse("BrowseMessages")
                .click("Discard…")
                .fill("rate", "10")
                .press(Keys.ENTER)
                .awaitText("Nothing was done");
        browser.releaseResponse().awaitText("Selected 1 message");
        call("ReleaseMessage", "queueName", "swapped", "receiptHandle", lease.text("receiptHandle"));
        awaitBodies("swapped", "good", "poison");
        browser.click("Discard").awaitText("Discarded 1 message.");

        awaitBodies("swapped", "good");
    }

    @Test
    void ticksOutlastAnExportAndAreAllThatIsDiscarded(@TempDir Path directory) {
        createQueue("ticked", "kept", "saved".repeat(400));
        createQueue("narrow");
        showQueue("ticked").downloadTo(directory).click("Messages").clickFirst("saved", "input");

        browser.click("Export…").awaitText("Selected 1 message").click("Export").awaitText("Exported 1 message.");
        call("SetQueueAttributes", "queueName", "narrow", "maxMsgSize", "1024");
        browser.click("Move…").fill("targetQueue", "narrow").click("Move").awaitText("Move from ticked: failed.");
        browser.click("Discard…")
                .awaitText("Selected 1 message")
                .click("Discard")
                .awaitText("The ticked messages have left the queue.")
                .awaitNoText("Discard…");

        awaitBodies("ticked", "kept");
    }

    @Test
    void staleDialogRemovesNoKeyThatItHasNotShown() throws Exception {
        addUser("turning", "--tenant acme --send orders");
        run("credential set turning --secret-key=secondKeyOfTheUser --overlap");
        show("Users").click("turning").click("Remove older key…");
        run("credential set turning --remove-older-key");
        run("credential set turning --new-key --overlap");

        browser.click("Remove key").awaitText("Nothing was done", "2 valid keys");

        ConsoleClient.of(origin().replace("http://", "")).loggedIn(new Credential("turning", "secondKeyOfTheUser"));
    }

    @Test
    void removalSparesAnotherTenantsUserAndAKeyOutlastsItsScreen() throws Exception {
        addUser("namesake", "--tenant acme --send orders");
        show("Users").click("namesake").click("Rotate key…").click("Rotate").awaitText("Copy the key");
        browser.awaitCondition("!(location.hash = '#/queues?tenant=acme') || document.title.startsWith('Queues')");
        shownKey();

        browser.click("Users").click("namesake").click("Remove…");
        run("credential remove namesake");
        addUser("namesake", "--tenant globex --send orders");
        browser.click("Remove").awaitText("The tenant no longer has the user namesake.");

        assertThat(run("credential list")).contains("namesake");
    }

    @Test
    void neitherATickNorAnEditTakesAColleaguesReplacement() {
        createQueue("replaced", "kept");
        var first =
                call("SendMessage", "queueName", "replaced", "msgBody", "first").text("msgId");
        var second = call("SendMessage", "queueName", "replaced", "msgBody", "second")
                .text("msgId");
        showQueue("replaced").click("Messages").clickFirst("first", "input");
        replace(first, "theirs");
        awaitBodies("replaced", "kept", "second", "theirs");
        browser.click("Discard…")
                .awaitText("Selected 0 messages")
                .awaitNoText("at least")
                .click("Cancel");

        browser.clickFirst("second", "button").click("Edit…").fill("msgBody", "mine");
        replace(second, "also theirs");
        awaitBodies("replaced", "kept", "theirs", "also theirs");
        browser.click("Save").awaitText("left the queue");

        awaitBodies("replaced", "kept", "theirs", "also theirs");
    }

    @Test
    void cancelingADeliverySparesAColleaguesReplacement() {
        createQueue("postponed");
        var id = call("SendMessage", "queueName", "postponed", "msgBody", "first", "delaySeconds", "600")
                .text("msgId");
        showQueue("postponed").click("Messages").clickFirst("first", "button").click("Cancel delivery…");
        call("MoveMessages", "queueName", "postponed", "targetQueue", "postponed", "msgId.1", id, "msgBody", "theirs");
        await().atMost(TestCluster.PATIENCE)
                .until(() -> call("BrowseMessages", "queueName", "postponed", "state", "all")
                        .members()
                        .toString()
                        .contains("theirs"));

        browser.click("Delete the message").awaitText("The queue has no such message");

        assertThat(call("BrowseMessages", "queueName", "postponed", "state", "all")
                        .objects("msgList"))
                .hasSize(1);
    }

    @Test
    void editIsSavedAfterAColleagueHasRescheduledTheMessage() {
        createQueue("rescheduled");
        var id = call("SendMessage", "queueName", "rescheduled", "msgBody", "first", "delaySeconds", "600")
                .text("msgId");
        showQueue("rescheduled")
                .click("Messages")
                .clickFirst("first", "button")
                .click("Edit…")
                .fill("msgBody", "mine");
        call("RescheduleMessage", "queueName", "rescheduled", "msgId", id, "delaySeconds", "900");

        browser.click("Save").awaitText("Replaced 1 message");
    }

    @Test
    void deletingASubscriptionShowsItAsItIsAndSparesAChangedOne() {
        createQueue("early");
        createQueue("late");
        call("CreateTopic", "topicName", "switched");
        call(
                "Subscribe",
                "topicName",
                "switched",
                "subscriptionName",
                "feed",
                "protocol",
                "queue",
                "endpoint",
                "early");
        show("Topics")
                .click("switched")
                .clickFirst("feed", "button[contains(., 'Delete')]")
                .awaitText("no longer receives");
        call("Unsubscribe", "topicName", "switched", "subscriptionName", "feed");
        call("Subscribe", "topicName", "switched", "subscriptionName", "feed", "protocol", "queue", "endpoint", "late");

        browser.awaitText("late no longer receives").click("Delete").awaitText("changed");

        assertThat(call("GetSubscriptionAttributes", "topicName", "switched", "subscriptionName", "feed")
                        .text("endpoint"))
                .isEqualTo("late");
    }

    @Test
    void queuesDefaultDelayIsShownAndAppliesToASend() {
        call(
                "CreateQueue",
                "queueName",
                "patient",
                "defaultDelaySeconds",
                "600",
                "queueTags",
                "{\"team\":\"billing\"}");

        showQueue("patient").click("Attributes").awaitText("Default delay").awaitText("team=billing");
        browser.click("Send…").fill("msgBody", "later").click("Send").awaitText("Sent message");

        browser.click("Send…")
                .fill("msgBody", "now")
                .click("More options")
                .fill("delaySeconds", "none")
                .click("Send");

        awaitBodies("patient", "now");
        assertThat(call("GetQueueAttributes", "queueName", "patient").number("delayMsgNum"))
                .isEqualTo(1);
    }

    @Test
    void editKeepsTheLineEndsOfABody() {
        createQueue("segments", "MSH\rPID", "mixed\r\nline\nends");

        showQueue("segments")
                .click("Messages")
                .clickFirst("MSH", "button")
                .click("Edit…")
                .fill("msgBody", "MSH\nOBX")
                .click("Save");

        awaitBodies("segments", "MSH\rOBX", "mixed\r\nline\nends");
        showQueue("segments")
                .click("Messages")
                .clickFirst("mixed", "button")
                .click("Edit…")
                .awaitText("mixed line ends");
    }

    @Test
    void editKeepsTheLineBreaksOfAProperty() {
        createQueue("noted");
        call("SendMessage", "queueName", "noted", "msgBody", "letter", "properties", "{\"note\":\"one\\ntwo\"}");

        showQueue("noted")
                .click("Messages")
                .clickFirst("letter", "button")
                .click("Edit…")
                .fill("propertyName.1", "remark")
                .click("Save")
                .awaitText("Replaced 1 message");

        assertThat(call("ReceiveMessage", "queueName", "noted").members().toString())
                .contains("remark=one\ntwo");
    }

    @Test
    void timeoutOfAQueueWithoutOtherSettingsIsNotOverwritten() {
        call("DeclareQueue", "queueName", "latest", "lastValueKey", "key");
        showQueue("latest").click("Attributes").click("Change…").fill("ackTimeoutSeconds", "30");
        call("SetAckTimeout", "queueName", "latest", "ackTimeoutSeconds", "600");

        browser.click("Save").awaitText("Nothing was done", "10 minutes");
        browser.click("Change…").fill("ackTimeoutSeconds", "30").click("Save").awaitText("Saved the timeout");
    }

    private static void replace(String id, String body) {
        call("MoveMessages", "queueName", "replaced", "targetQueue", "replaced", "msgId.1", id, "msgBody", body);
    }
}
