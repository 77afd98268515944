/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.system;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.config.Port;
import io.quorummq.console.Browser;
import io.quorummq.console.ConsoleClient;
import io.quorummq.core.credential.Credential;
import io.quorummq.localcluster.LocalCluster;
import io.quorummq.localcluster.LocalNode;
import io.quorummq.testing.LongGroup;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.activemq.artemis.jms.client.ActiveMQConnectionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.openqa.selenium.Keys;

/**
 * Tests an operator's typical console tasks in a browser, on a follower of a three-node cluster. All tests share the
 * cluster, and the last ones disrupt it.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("timing")
@LongGroup.Packages
final class ConsoleIT {
    private static final Credential OPERATOR = new Credential("operator", "keyOfTheTestUser");
    private static final String MARKUP = "<img src=x onerror=alert(1)>";
    private static final String SETTINGS = """
        <security-settings>
          <security-setting match="reminders"><permission type="browse" roles="support"/></security-setting>
        </security-settings>
        <address-settings>
          <address-setting match="com.acme.#"><max-delivery-attempts>1</max-delivery-attempts></address-setting>
        """;

    @AutoClose
    private static Browser browser;

    @AutoClose
    private static LocalCluster cluster;

    private static SampleShopApplication shop;

    @BeforeAll
    static void start(@TempDir Path directory) throws Exception {
        browser = new Browser();
        cluster = TestCluster.in(directory).create();
        for (var node : cluster.nodes()) {
            var xml = node.home().resolve("etc/broker.xml");
            Files.writeString(
                    xml,
                    Files.readString(xml)
                            .replace("<address-settings>", SETTINGS)
                            .replace("${quorummq.push.allowed.networks:}", "127.0.0.1"));
        }
        cluster.startAll();
        cluster.awaitHealthy(TestCluster.PATIENCE);
        var added = follower()
                .command(
                        "credential",
                        "add",
                        OPERATOR.secretId(),
                        "--secret-key=" + OPERATOR.secretKey(),
                        "--role=" + Credential.ADMINISTRATOR);
        assertThat(added.exitCode()).as(added.err()).isZero();
        shop = new SampleShopApplication(cluster);
        shop.deadLetter("com.acme.shipping", 7);
    }

    @AfterAll
    static void stop() {
        if (shop != null) {
            shop.close();
        }
    }

    @AfterEach
    void noScriptHasFailed() {
        assertThat(browser.errors()).isEmpty();
    }

    @Test
    @Order(1)
    void everyScreenShowsClusterState() throws Exception {
        open(follower()).awaitText("Log in").screenshot("login");
        browser.press("operator", Keys.TAB, "wrong", Keys.ENTER).awaitText("Invalid user name or key.");
        assertThat(logs()).contains("Console login of \"operator\" from 127.0.0.1 refused", "console    http://");

        logIn(follower(), OPERATOR).awaitText(leader().label() + " leader", "free of", "7 dead letters");
        browser.awaitCondition("document.querySelector('progress').parentElement.innerText.includes('free of')");
        browser.awaitText("no scheduled backup is known")
                .awaitCondition("/Version\\s+\\d/.test(document.body.innerText)");
        watchCharts().resize(1280, 1130).screenshot("overview").resize(1280, 800);
        browser.click("Queues")
                .awaitText("com.acme.shipping", "Messages Size Leased")
                .awaitCondition("/reminders\\s+12\\s+[\\d.]+ KiB\\s+0\\s+12/.test(document.body.innerText)")
                .awaitNoText("– – –")
                .screenshot("queues");
        browser.click("orders").awaitText("CORE", "warehouse").click("Toggle theme");
        watchCharts().screenshot("queue").click("Toggle theme");
        browser.click("Topics").awaitText("prices 2", "Retrying or delayed");
        browser.awaitNoText("– – –").screenshot("topics");
        browser.click("prices").awaitText("warehouse.labels", "to-orders").screenshot("topic");
        browser.click("Connections").awaitText("TLS Sessions Producers Consumers In/s Out/s");
        browser.awaitCondition("/warehouse.*\\sno\\s+2\\s+0\\s+1\\s+0\\s+[1-9]/s.test(document.body.innerText)")
                .screenshot("connections");
        browser.resize(390, 800).click("Queues").awaitText("reminders").screenshot("phone");
        browser.click("reminders")
                .awaitText("Depth", "Messages 12 Size", "KiB Leased 0")
                .click("Messages")
                .choose("delayed")
                .click("Search")
                .awaitText("pay soon");
        browser.click("Topics")
                .click("New topic…")
                .fill("name", "news")
                .choose("Filter by tags")
                .click("Create")
                .awaitText("No subscriptions.", "No client has subscribed with these protocols.");
    }

    @Test
    void chartsBeginBeforeThePageWasOpened() {
        var beginsEarlier = "Date.parse(document.querySelector('time')?.dateTime) < performance.timeOrigin - 1000";

        logIn(follower(), OPERATOR).awaitCondition(beginsEarlier);
        browser.click("Queues").click("orders").awaitText("warehouse").awaitCondition(beginsEarlier);
    }

    @Test
    void effectiveAddressSettingsCombineAllMatches() throws Exception {
        logIn(follower(), OPERATOR).click("Queues").click("com.acme.shipping").click("Address settings");

        browser.awaitText("dead-letter-address DLQ max-delivery-attempts 1 ", "No diverts.")
                .screenshot("address-settings");
        browser.click("Settings with default values").awaitText("redelivery-delay 0");
    }

    @Test
    void failingWebhookIsReportedAndRetried() throws Exception {
        new ConsoleScenarios(logIn(follower(), OPERATOR), shop).repairFailingWebhook();

        assertThat(logs()).containsPattern("audit.*operator.*RetrySubscription.*carrier");
    }

    @Test
    void topicIsCreatedChangedTracedAndDeleted() {
        new ConsoleScenarios(logIn(follower(), OPERATOR), shop).createChangeTraceAndDeleteTopic();
    }

    @Test
    void attributesAreShownAndEnteredWithUnits() {
        new ConsoleScenarios(logIn(follower(), OPERATOR), shop).changeAttributesWithUnits();
    }

    @Test
    void tenantIsCreatedLimitedAndDeleted() throws Exception {
        new ConsoleScenarios(logIn(follower(), OPERATOR), shop).createLimitAndDeleteTenant();
    }

    /**
     * Waits until the rate chart has shown several values, and for more of them when screenshots for the manual are
     * taken.
     */
    private static Browser watchCharts() {
        var wanted = System.getProperty("quorummq.screenshots") == null ? 2 : 12;
        var seen = new HashSet<String>();
        await().atMost(TestCluster.PATIENCE)
                .pollInterval(Duration.ofMillis(250))
                .until(() -> {
                    Pattern.compile("In [1-9]\\S* Out \\S+")
                            .matcher(browser.text())
                            .results()
                            .forEach(rates -> seen.add(rates.group()));
                    return seen.size() >= wanted;
                });
        return browser;
    }

    @Test
    void queueIsCreatedFilledBrowsedPurgedAndDeleted() {
        logIn(follower(), OPERATOR)
                .click("Queues")
                .click("New queue…")
                .fill("name", "org.scratch")
                .awaitText("You can set limits later")
                .click("Create");
        browser.click("Attributes").awaitCondition("document.forms[0]?.msgRetentionSeconds.value === ''");
        browser.click("Send…").fill("msgBody", "grüße & 100%").click("Send").awaitText("Sent message");
        shop.send("org.scratch", new byte[] {0, (byte) 0xff, 'A'});
        shop.send("org.scratch", "many", Collections.nCopies(21, "filler").toArray(String[]::new));

        browser.click("Messages")
                .awaitText("grüße & 100%")
                .clickFirst("binary", "button")
                .awaitText("00 ff 41 ..A")
                .press(Keys.ESCAPE);
        browser.click("Next page")
                .awaitText("First page")
                .awaitNoText("grüße")
                .fill("selector", "note IS NULL")
                .click("Search")
                .awaitText("grüße")
                .awaitNoText("filler");
        browser.click("Purge…").click("Purge").awaitText("Purged 23 messages.", "No message matches.");
        browser.click("Delete…")
                .click("Delete")
                .awaitText("Deleted org.scratch.")
                .fill("search", "scratch")
                .awaitText("No results found.");

        assertThat(logs()).containsPattern("audit.*operator.*PurgeQueue.*org.scratch");
    }

    @Test
    void publishedFileAndFieldsAreShownWithTheirTypes(@TempDir Path directory) throws Exception {
        var file = Files.write(directory.resolve("photo"), new byte[] {0, (byte) 0xff, 'A'});
        shop.cmq().createQueue("album", Map.of()).join();
        shop.call("CreateTopic", Map.of("topicName", "camera"));
        shop.call(
                "Subscribe",
                Map.of("topicName", "camera", "subscriptionName", "all", "protocol", "queue", "endpoint", "album"));
        logIn(follower(), OPERATOR).click("Topics").click("camera").click("Publish…");
        browser.resize(1280, 1220)
                .click("More options")
                .upload("file", file)
                .fill("replyTo", "prices")
                .choose("topic")
                .fill("priority", "7")
                .click("Add property")
                .fill("propertyName.1", "id")
                .fill("propertyValue.1", "9007199254740993")
                .choose("long")
                .screenshot("publish");
        browser.choose("int").click("Publish").awaitErrorAt("propertyValue.1", "to 2147483647");
        browser.choose("long").fill("msgType", "<b>photo").click("Publish").awaitText("Published message");

        browser.click("album").awaitText("Depth").click("Messages").clickFirst("binary", "button");
        browser.awaitText(
                "00 ff 41",
                "priority 7",
                "replyTo prices",
                "replyToType topic",
                "msgType <b>photo",
                "id 9007199254740993 long");
    }

    @Test
    void queueIsChangedRewoundAndTraced() throws Exception {
        var cmq = shop.cmq();
        cmq.sendMessage("invoices", "invoice 1", Duration.ZERO).join();
        var received =
                cmq.receiveMessage("invoices", Duration.ofSeconds(30)).join().orElseThrow();
        cmq.deleteMessage("invoices", received.receiptHandle()).join();
        logIn(follower(), OPERATOR)
                .click("Queues")
                .click("invoices")
                .click("Trace")
                .awaitText("produced", "delivered", " by HTTP")
                .awaitNoText("by CMQ")
                .screenshot("trace");

        browser.click("Balance").awaitText("entered since then");
        browser.click("Attributes").awaitText("Retention").resize(1280, 1130).screenshot("attributes");
        browser.fill("visibilityTimeout", "99999").click("Preview…").awaitText("Enter 0 seconds to 12 hours.");
        browser.fill("visibilityTimeout", "45")
                .fill("deadLetterQueue", "reminders")
                .fill("maxReceiveCount", "3");
        browser.click("Preview…")
                .awaitText("Visibility timeout 30 seconds → 45 seconds")
                .click("Save")
                .awaitText("Saved");
        browser.click("Activity")
                .awaitText("Depth")
                .click("Attributes")
                .awaitCondition("document.forms[0].deadLetterQueue.value === 'reminders'");
        browser.click("Rewind…")
                .click("Preview")
                .awaitText("will deliver 1 message again")
                .click("Rewind")
                .awaitText("Rewound");

        assertThat(shop.call("GetQueueAttributes", Map.of("queueName", "invoices"))
                        .number("visibilityTimeout"))
                .isEqualTo(45);
        awaitBodies("invoices", List.of("invoice 1"));
    }

    @Test
    void queueIsPausedAndItsRelayedConsumerAndConnectionAreClosed() throws Exception {
        shop.send("org.held", "", "one", "two");
        try (var factory = new ActiveMQConnectionFactory("tcp://" + follower().at(Port.CORE));
                var idle = factory.createContext(OPERATOR.secretId(), OPERATOR.secretKey());
                var spare = factory.createContext(OPERATOR.secretId(), OPERATOR.secretKey())) {
            idle.setClientID("idler");
            spare.setClientID("spare");
            idle.createConsumer(idle.createQueue("org.held"));
            logIn(follower(), OPERATOR).click("Queues").click("org.held").awaitText("idler", "Oldest message ID");
            browser.resize(800, 800)
                    .awaitCondition(
                            "document.querySelector('td.buttons button').getBoundingClientRect().right < innerWidth")
                    .resize(1280, 800);

            browser.click("Pause…").click("Pause").awaitText("This queue is paused");
            browser.click("idler", "Close…").awaitText("2 unacknowledged messages");
            browser.click("Close consumer").awaitText("and its connection.", "No consumers are connected.");
            awaitBodies("org.held", List.of("one", "two"));
            browser.click("Overview").awaitText("org.held is paused.").click("org.held");
            browser.click("Resume…").click("Resume").awaitNoText("This queue is paused");
            browser.click("Connections").click("spare", "Close…").click("Close connection");
            browser.awaitText("Closed the connection.").awaitNoText("spare");
        }
        browser.click("Queues").fill("search", "labels").click("warehouse.labels");
        browser.awaitText("Depth").click("Attributes").click("Change…");
        browser.fill("ackTimeoutSeconds", "2 min").click("Save").awaitText("Acknowledgement timeout 2 minutes");

        assertThat(logs()).containsPattern("audit.*operator.*closed consumer .* of queue org.held");
    }

    @Test
    void queuesAreSearchedPagedAndSorted() {
        for (var n = 100; n < 155; n++) {
            shop.call("DeclareQueue", Map.of("queueName", "tenant." + n));
        }
        shop.send("tenant.154", "", "one");

        logIn(follower(), OPERATOR)
                .click("Queues")
                .awaitText("reminders")
                .press("/tenant")
                .awaitText("1–50 of 55")
                .awaitNoText("tenant.154");
        browser.click("Next").awaitText("51–55 of 55", "tenant.154");
        browser.click("Messages").awaitText("1–50 of 55", "Dead-lettered tenant.154");
    }

    @Test
    void deadLettersAreRedrivenMovedAndDiscarded() throws Exception {
        var bodies = shop.deadLetter("com.acme.payments", 24);
        shop.call("DeclareQueue", Map.of("queueName", "parked"));
        logIn(follower(), OPERATOR).click("Dead letters").click("Browse 24");
        browser.awaitText("Every match in the queue");
        browser.clickFirst(":4701,", "input")
                .clickFirst(":4702,", "input")
                .awaitText("2 selected messages")
                .resize(1280, 900)
                .screenshot("messages");
        browser.click("Move…")
                .fill("targetQueue", "parked")
                .click("Move")
                .awaitText("parked done 2")
                .awaitNoText(":4701,");
        awaitBodies("parked", bodies.subList(1, 3));

        browser.clickFirst(":4700,", "button")
                .awaitText(
                        "\"account\": 9007199254740993",
                        "note express",
                        "Receive count 1",
                        "History",
                        "com.acme.payments")
                .screenshot("message");
        browser.click("Discard…").click("Discard").awaitText("discarded done 1");

        browser.click("Dead letters")
                .click("Browse 21", "Redrive…")
                .fill("rate", "1")
                .click("Redrive");
        browser.awaitText("source queue running")
                .awaitNoText("Dismiss")
                .screenshot("dead-letters")
                .click("Stop")
                .awaitText("stopped");
        browser.click("com.acme.payments", "Redrive…").click("Redrive");
        awaitBodies("com.acme.payments", bodies.subList(3, 24));
        assertThat(shop.bodies("com.acme.shipping")).isEmpty();
    }

    @Test
    void deadLettersRedrivenByTwoOperatorsAtOnceArriveOnce() throws Exception {
        var bodies = shop.deadLetter("com.acme.refunds", 60);
        var colleague = ConsoleClient.of(leader().at(Port.ADMIN))
                .loggedIn(cluster.access().credential());
        logIn(follower(), OPERATOR)
                .click("Dead letters")
                .click("Browse 60", "Redrive…")
                .fill("rate", "10");

        var begun = colleague.call(
                "MoveMessages", Map.of("queueName", "DLQ", "sourceQueue", "com.acme.refunds", "rate", "10"));
        browser.click("Redrive").awaitText("Moves");
        await().atMost(TestCluster.PATIENCE)
                .until(() -> !colleague.call("DescribeMoves", Map.of()).body().contains("running"));

        assertThat(begun.body()).contains("moveId");
        awaitBodies("com.acme.refunds", bodies);
    }

    @Test
    void markupInNamesAndBodiesIsShownAsText() {
        var name = MARKUP + "\"&tab=%/?";
        var noImage = "!document.querySelector('main img, main script')";
        logIn(follower(), OPERATOR)
                .click("Queues")
                .click("New queue…")
                .fill("name", name)
                .click("Create");
        browser.click("Send…")
                .fill("msgBody", "<script>alert(2)</script>")
                .click("Send")
                .awaitText("Sent message");
        shop.send("marked", MARKUP, "</pre>" + MARKUP);

        browser.click("Queues")
                .awaitText("marked")
                .click(name)
                .awaitText("Depth")
                .click("Messages")
                .awaitText(name, "<script>alert(2)</script>")
                .awaitCondition(noImage);
        browser.click("Attributes").awaitText("Retention").awaitCondition(noImage);
        browser.click("Queues")
                .click("marked")
                .awaitText("Depth")
                .click("Messages")
                .clickFirst("</pre>", "button");
        browser.awaitText("note " + MARKUP, "</pre>" + MARKUP).awaitCondition(noImage);
    }

    @Test
    void restrictedUserHasLimitedAccessAndIsLoggedOutWhenRemoved() throws Exception {
        logIn(follower(), OPERATOR)
                .click("Users")
                .click("New user…")
                .fill("user", "helpdesk")
                .fill("roles", "nothing")
                .click("Add")
                .awaitText("Copy the key");
        var helpdesk = new Credential("helpdesk", browser.text().replaceFirst(".* Key (\\w+).*", "$1"));
        browser.click("Close")
                .click("helpdesk")
                .click("Roles…")
                .fill("roles", "support")
                .click("Save")
                .awaitText("reminders browse support")
                .click("Users")
                .awaitText("helpdesk support")
                .awaitNoText("Dismiss")
                .screenshot("users");

        logIn(follower(), helpdesk).click("Queues").awaitText("reminders").awaitNoText("orders", "Users");
        browser.click("reminders")
                .click("Messages")
                .awaitText("pay soon", "Export…")
                .awaitNoText("Purge…", "Discard…");
        ConsoleClient.of(leader().at(Port.ADMIN)).loggedIn(OPERATOR).call("RemoveUser", Map.of("user", "helpdesk"));

        browser.awaitText("Your session has ended.");
        assertThat(logs())
                .contains(
                        "): credential-add-with-roles operator",
                        "(command line of n",
                        "operator (console): credential-set-if helpdesk, roles [support]",
                        "operator (console): credential-remove helpdesk")
                .doesNotContain(helpdesk.secretKey(), OPERATOR.secretKey());
    }

    @Test
    void loginAndLogoutApplyOnEveryNode() throws Exception {
        var session = ConsoleClient.of(follower().at(Port.ADMIN)).loggedIn(OPERATOR);
        var everywhere = cluster.nodes().stream()
                .map(node -> session.at(node.at(Port.ADMIN)))
                .toList();
        assertThat(everywhere)
                .allSatisfy(one -> assertThat(one.status("DescribeSession")).isEqualTo(200));

        session.status("LogOut");

        everywhere.forEach(
                one -> await().atMost(TestCluster.PATIENCE).until(() -> one.status("DescribeSession") == 401));
    }

    @Test
    void operatorCanChooseTenantAndTenantSeesOnlyItself() throws Exception {
        var own = new Credential("of-globex", "keyOfTheTestUser");
        for (var words : List.of(
                "tenant create globex",
                "queue create gadgets --tenant globex",
                "credential add of-globex --secret-key=keyOfTheTestUser --tenant globex --role quorummq-admin")) {
            var done = follower().command(words.split(" "));
            assertThat(done.exitCode()).as(done.err()).isZero();
        }
        logIn(follower(), own).click("Queues").awaitText("gadgets").awaitNoText("reminders", "Users");
        logIn(follower(), OPERATOR).click("Queues").awaitText("reminders").awaitNoText("gadgets");
        browser.chooseTenant("globex")
                .awaitText("gadgets")
                .awaitNoText("reminders")
                .click("Users")
                .awaitText("of-globex");
        browser.chooseTenant("default").awaitNoText("of-globex");
    }

    @Test
    @Order(Integer.MAX_VALUE - 1)
    void consoleSurvivesLossOfItsNodeLeaderAndMajority() throws Exception {
        shop.stopTraffic();
        var first = leader();
        logIn(first, OPERATOR).awaitText(first.label() + " leader");
        first.kill();
        browser.awaitText("This node is not responding.");
        var second = cluster.awaitOtherLeader(first, TestCluster.PATIENCE);
        var last = follower();

        browser.click("Switch to " + last.label())
                .awaitText(first.label() + " unreachable", second.label() + " leader", "7 dead letters")
                .resize(1280, 1200)
                .screenshot("failover");
        browser.click("Queues")
                .click("reminders")
                .awaitText("Delayed 12")
                .click("Topics")
                .awaitText("prices")
                .click("Dead letters")
                .awaitText("Browse 7");
        browser.click("Connections").awaitText("No connections").click("Users").awaitText("quorummq-admin");

        browser.click("Overview").click("Make " + last.label() + " the leader").click("Transfer");
        browser.awaitText("The leader changed from " + second.label() + " to " + last.label());
        second.kill();
        browser.awaitText("The cluster has no leader.");
        logIn(last, OPERATOR).awaitText(second.label() + " unreachable", "a majority of the nodes is missing");

        first.start();
        browser.awaitText("Delayed 12")
                .awaitNoText("The cluster has no leader")
                .click("Log out")
                .awaitText("Log in");
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void shardsAreShownToOperatorsButNotToTenants() throws Exception {
        for (var node : cluster.nodes()) {
            if (!node.isAlive()) {
                node.start();
            }
        }
        cluster.awaitHealthy(TestCluster.PATIENCE);
        var here = leader();
        var others = cluster.followers();
        logIn(here, OPERATOR).awaitText(here.label() + " leader").awaitNoText("Shards");
        for (var words : List.of(
                "shard add",
                "tenant create initech --shard 1",
                "queue create reports --tenant initech",
                "credential add of-initech --secret-key=keyOfTheTestUser --tenant initech --role quorummq-admin")) {
            var done = here.command(words.split(" "));
            assertThat(done.exitCode()).as(done.err()).isZero();
        }
        transferShard1(here, here);

        logIn(here, new Credential("of-initech", "keyOfTheTestUser"))
                .awaitText(here.label() + " leader", "3 queues")
                .awaitNoText("hard");
        logIn(here, OPERATOR).awaitText(here.label() + " leader of shards 0, 1");
        browser.chooseTenant("initech").click("Queues").click("reports").awaitText("queue on shard 1");
        browser.click("Queues").chooseTenant("default");
        browser.click("Shards")
                .awaitText("Shard 0 default, and all not listed below", "Shard 1 initech")
                .awaitText("Shard 0 healthy", "Shard 1 healthy " + here.label() + " 3 of 3 1")
                .awaitText("Replicas of each data shard: 3.")
                .screenshot("shards");
        browser.awaitText("No messages are waiting to be forwarded")
                .click("Shard 1" + others.get(0).label(), "Make leader…")
                .clickUntilText("Transfer", "Shard 1 healthy " + others.get(0).label());
        // A failed attempt can make any node the leader in between.
        browser.awaitText(
                "The leader of shard 1 changed from", " to " + others.get(0).label() + ".");

        browser.chooseTenant("initech").click("Users").click("of-initech").click("Near…");
        browser.fill("near", "reports").click("Save").awaitText("near reports");
        browser.chooseTenant("default").click("Tenants").awaitText("Name Shard", "initech 1");
        new ConsoleScenarios(browser.click("Overview"), shop).showStalledWorkAndPartialLists();
        assertThat(logs()).contains("operator (console): requested cluster command shard-transfer");

        browser.click("Shards");
        others.get(0).kill();
        browser.awaitText("Shard 1 degraded", "Shard 1 " + others.get(0).label() + " unreachable");
        others.get(1).kill();
        browser.awaitText("There is no leader for shards 0, 1.", "may be incomplete", "Shard 1 unavailable");
        logIn(here, OPERATOR)
                .awaitText(
                        "Shard 0 is under-replicated.",
                        "Shard 1 has no leader.",
                        here.label() + " (shards 0, 1): knows no leader")
                .awaitText("(list incomplete)");
    }

    private static void transferShard1(LocalNode through, LocalNode target) {
        await().atMost(TestCluster.PATIENCE)
                .until(() -> through.command("cluster", "transfer", target.label(), "--shard", "1")
                        .isSuccess());
    }

    private static Browser open(LocalNode node) {
        return browser.open("http://" + node.at(Port.ADMIN));
    }

    private static Browser logIn(LocalNode node, Credential user) {
        return open(node)
                .fill("user", user.secretId())
                .fill("key", user.secretKey())
                .click("Log in")
                .awaitText("Log out");
    }

    private static void awaitBodies(String queue, List<String> bodies) {
        await().atMost(TestCluster.PATIENCE)
                .untilAsserted(() -> assertThat(shop.bodies(queue)).containsExactlyInAnyOrderElementsOf(bodies));
    }

    private static LocalNode leader() throws InterruptedException {
        return cluster.awaitLeader(TestCluster.PATIENCE);
    }

    private static LocalNode follower() {
        return cluster.followers().get(0);
    }

    private static String logs() {
        return cluster.nodes().stream().map(LocalNode::output).collect(Collectors.joining());
    }
}
