/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorummq.console.Browser;
import io.quorummq.push.TestEndpoint;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;

/** The longer tasks of {@link ConsoleIT}. Each begins on the overview, where an administrator is logged in. */
record ConsoleScenarios(Browser browser, SampleShopApplication shop) {
    private static final Map<String, String> HOOK = Map.of("topicName", "shipments", "subscriptionName", "carrier");

    /** The endpoint asks for a pause of an hour, so only the button can get the message delivered. */
    void repairFailingWebhook() throws IOException {
        var status = new AtomicInteger(503);
        try (var endpoint = new TestEndpoint(status::get)) {
            endpoint.responseHeaders.put("Retry-After", "3600");
            shop.call("CreateTopic", Map.of("topicName", "shipments"));
            browser.click("Topics").click("shipments").click("Subscribe…");
            browser.fill("subscriptionName", "carrier")
                    .fill("endpoint", endpoint.address())
                    .fill("filterTag", "express\nfragile")
                    .choose("SIMPLIFIED")
                    .fill("signatureKey", "keyForTests")
                    .screenshot("subscribe")
                    .click("Subscribe")
                    .awaitText("express fragile operator 0 ok");
            shop.call("PublishMessage", Map.of("topicName", "shipments", "msgBody", "parcel", "msgTag.1", "express"));

            browser.click("Overview").awaitText("subscription carrier to shipments has been failing", "status 503");
            browser.click("carrier")
                    .click("shipments")
                    .awaitText("Subscribe…", "1 failing for", "next attempt in", "status 503 with Retry-After")
                    .screenshot("subscriptions");
            status.set(204);
            browser.click("carrier", "Retry now").awaitText("express fragile operator 0 ok");

            assertThat(endpoint.posts)
                    .hasSize(2)
                    .allSatisfy(post -> assertThat(post.bytes()).asString().isEqualTo("parcel"));
        }
        browser.click("Topics").click("Queue and HTTP subscriptions").awaitText("prices to-orders orders all messages");
        browser.click("carrier", "Change…").fill("filterTag", "").click("Save").awaitNoText("express");
        browser.awaitText("Saved subscription carrier.");
        assertThat(shop.call("GetSubscriptionAttributes", HOOK).members())
                .containsEntry("signed", 1)
                .containsEntry("notifyContentFormat", "SIMPLIFIED")
                .hasEntrySatisfying("filterTag", tags -> assertThat(tags).hasToString("[]"));
        browser.click("carrier", "Delete…").click("Delete").awaitText("Deleted carrier.");
        assertThat(shop.call("DescribeSubscriptions", Map.of("topicName", "shipments"))
                        .number("totalCount"))
                .isZero();
    }

    void createChangeTraceAndDeleteTopic() {
        shop.call("CreateQueue", Map.of("queueName", "forecasts"));
        browser.click("Topics").click("New topic…").fill("name", "prices");
        browser.choose("Filter by routing keys").click("Create").awaitErrorAt("name", "");
        browser.fill("name", "weather").click("Create").click("Attributes");

        browser.fill("maxMsgSize", "1").click("Save").awaitErrorAt("maxMsgSize", "Enter 1 KiB to 1 MiB.");
        browser.fill("maxMsgSize", "2 KB").choose("on").click("Save").awaitText("Saved the attributes.");
        browser.click("Subscribers").click("Subscribe…").awaitText("Binding keys");
        browser.fill("subscriptionName", "europe")
                .fill("endpoint", "forecasts")
                .fill("bindingKey", "eu.#")
                .click("Subscribe")
                .awaitText("europe forecasts eu.#");

        browser.click("Publish…").fill("msgBody", "rain").click("More options").fill("routingKey", "eu.north");
        browser.click("Publish").awaitText("Published message");
        assertThat(shop.call("GetTopicAttributes", Map.of("topicName", "weather"))
                        .number("maxMsgSize"))
                .isEqualTo(2048);
        browser.click("forecasts").awaitText("Messages 1");
        shop.cmq().receiveMessage("forecasts", Duration.ofSeconds(30)).join();
        browser.awaitText("HTTP 127.0.0.1").click("Send…").fill("msgBody", "snow");
        browser.click("More options").fill("delaySeconds", "600").click("Send").awaitText("Delayed 1");
        browser.click("Topics").click("weather").click("Trace").clickUntilText("Search", "Stage", "Subscription");

        browser.click("Delete topic…")
                .awaitText("Delete its 1 subscription first.")
                .click("Close");
        browser.click("Subscribers").click("europe", "Delete…").click("Delete").awaitText("No subscriptions.");
        browser.click("Delete topic…").click("Delete").awaitText("Deleted weather.");
        shop.call("DeleteQueue", Map.of("queueName", "forecasts"));
    }

    void changeAttributesWithUnits() {
        shop.call("CreateQueue", Map.of("queueName", "measured"));
        browser.click("Queues").click("measured").click("Attributes");
        browser.awaitText("Retention 30 seconds to 10 years", "1 KiB to 1 MiB")
                .awaitCondition("document.forms[0].msgRetentionSeconds.value === '4 days'");
        for (var invalid : List.of("1,5 days", "500 ms", "4 KiB", "0.5", "-1", "days")) {
            browser.fill("msgRetentionSeconds", invalid).click("Preview…");
            browser.awaitErrorAt("msgRetentionSeconds", "\"" + invalid + "\" is not valid.");
        }
        browser.fill("msgRetentionSeconds", "96h").click("Preview…").awaitText("You have not changed anything.");

        browser.fill("msgRetentionSeconds", "1.1 hours").fill("maxMsgHeapNum", "2,000,000");
        browser.fill("maxMsgSize", "no limit")
                .fill("maxBps", "1.5 MB")
                .choose("on")
                .click("Preview…");
        browser.awaitText(
                        "Retention 4 days → 66 minutes",
                        "100,000,000 messages → 2,000,000 messages",
                        "64 KiB → no limit",
                        "no limit → 1,536 KiB",
                        "Trace off → on")
                .click("Save")
                .awaitText("Saved the attributes.");

        assertThat(shop.call("GetQueueAttributes", Map.of("queueName", "measured"))
                        .members())
                .containsEntry("msgRetentionSeconds", 3960)
                .containsEntry("maxMsgHeapNum", 2_000_000)
                .containsEntry("maxBps", 1_572_864)
                .containsEntry("unlimited", List.of("maxMsgSize"));
        shop.call("DeleteQueue", Map.of("queueName", "measured"));
    }

    void createLimitAndDeleteTenant() throws IOException {
        browser.click("Tenants").click("New tenant…").fill("tenantName", "Hooli");
        browser.fill("maxQueues", "1").click("Create").awaitText("lowercase letters, digits and hyphens, beginning");
        browser.fill("tenantName", "hooli").click("Create").awaitText("hooli 0 0 of 1");
        browser.click("hooli", "Limits…")
                .fill("maxQps", "500")
                .fill("maxTopics", "20")
                .fill("maxBps", "2 MiB");
        browser.click("Save")
                .awaitText("HTTP leases", "0 of 1 0 of 20", "500 requests/s, 2 MiB/s")
                .screenshot("tenants");
        browser.click("hooli", "Limits…").fill("maxQueues", "").click("Save").awaitText("hooli 0 0 0 of 20");

        assertThat(shop.call("DescribeTenants", Map.of("searchWord", "hooli")).objects("tenantList"))
                .singleElement()
                .satisfies(tenant ->
                        assertThat(tenant).containsEntry("maxQps", 500).doesNotContainKey("maxQueues"));
        browser.chooseTenant("hooli").click("hooli", "Delete…").click("Delete");
        browser.awaitText("Deleted tenant hooli.").click("Queues").awaitText("reminders");
    }

    /** These states take five minutes, or more nodes than shards have replicas. Other tests cover the server's part. */
    void showStalledWorkAndPartialLists() {
        browser.amendResponses("DescribeOverview", """
                    {"stuckQueues": ["orders"], "unattendedQueues": ["DLQ", "invoices"]}""")
                .amendResponses("DescribeQueues", "{\"unavailableShards\": [1]}")
                .amendResponses("DescribeOutboxes", """
                    {"outboxes": [{"shard": 0, "address": "initech.reports", "target": 1, "messages": 15,
                                   "oldestMillis": 420000, "error": "it has no leader"}]}""");

        browser.awaitText("orders has a stuck consumer", "initech.reports have waited in an outbox for 7 min");
        browser.awaitText(
                "five minutes. invoices has messages older than five minutes and no consumer. 7 dead letters");
        browser.click("outbox").awaitText("initech.reports Shard 0 Shard 1 15 7 min it has no leader");
        browser.amendResponses("DescribeCluster", """
                {"placement": {"copies": 3, "running": [], "planned": [], "obstacles": [], "underReplicated": [],
                               "nodes": [{"node": "n1", "shards": [1], "leads": [0, 1]}]}}""");
        browser.awaitText("Replicas of each data shard: one on every node, up to 3.");
        browser.click("Queues").awaitText("reminders", "A shard is unavailable, so this data is incomplete.");
    }
}
