/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.queues;

import static io.quorummq.queues.SharedTenantNode.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.cmqclient.ResponseRow;
import io.quorummq.queues.SharedTenantNode.Jms;
import io.quorummq.rest.action.NativeRequests;
import jakarta.jms.Session;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the management of a tenant's dead letters, clients and definitions, and the deletion of a tenant. */
@Tag("slow")
final class TenantManagementTest extends SharedNodeTestBase {
    private static final String NATIVE = " " + NativeRequests.MARK + "=1";

    @Test
    void previewShowsThePausesOfTheChangedRetryPolicy() {
        var user = shared.tenant("");
        user.call("CreateQueue queueName=jobs retryDelayMillis=1000 retryJitter=0" + NATIVE);
        var revision = user.call("GetQueueAttributes queueName=jobs" + NATIVE).text("revision");
        var change =
                " queueName=jobs retryMultiplier=2 maxRetryDelayMillis=4400 retryJitter=0.25 maxReceiveCount=4 ifRevision="
                        + revision + NATIVE;

        var preview =
                new ResponseRow(user.call("PreviewQueueAttributes" + change).object("effectiveRetryPolicy"));
        user.call("SetQueueAttributes" + change);

        assertThat(preview.rows("pauses"))
                .extracting(pause -> pause.number("minMillis") + "-" + pause.number("maxMillis"))
                .containsExactly("750-1250", "1500-2500", "3000-4400");
        assertThat(user.call("GetQueueAttributes queueName=jobs" + NATIVE).object("effectiveRetryPolicy"))
                .isEqualTo(preview.members());
        assertThat(user.outcome("PreviewQueueAttributes" + change)).isEqualTo("4000/10110");
        assertThat(user.outcome("RemoveQueue queueName=jobs ifRevision=" + revision))
                .isEqualTo("4000/10110");
        assertThat(user.call("GetQueueAttributes queueName=jobs").members()).doesNotContainKey("revision");
    }

    @Test
    void oneRequestChangesASubscriptionAndRemovesItsTags() {
        var user = shared.tenant("");
        var names = " topicName=news subscriptionName=copy";
        List.of(
                        "CreateQueue queueName=old",
                        "CreateQueue queueName=new",
                        "CreateTopic topicName=news",
                        "Subscribe protocol=queue endpoint=old filterTag=eu" + names)
                .forEach(user::call);
        var revision = user.list("DescribeSubscriptions" + NATIVE, "subscriptionList", "revision")
                .getFirst();

        user.call("SetSubscriptionAttributes endpoint=new clearFilterTags=1 ifRevision=" + revision + names + NATIVE);

        assertThat(user.call("GetSubscriptionAttributes" + names).members())
                .containsEntry("endpoint", "new")
                .containsEntry("filterTag", List.of());
        var consumer = shared.user(user.tenant, "--consume=new");
        var queue = consumer.call("DescribeQueues queueName=new withDependents=1")
                .rows("queueList")
                .getFirst();
        assertThat(queue.rows("subscriptionList"))
                .as("subscriptions to hidden topics")
                .isEmpty();
        assertThat(queue.number("subscriptionCount")).isOne();
    }

    @Test
    void deadLettersStayWithTheirTenant() throws Exception {
        var owner = shared.tenant("");
        var other = shared.tenant("");
        owner.call("CreateQueue queueName=work");
        owner.call("SendMessage queueName=work msgBody=bad");
        shared.node.restartAfter(Duration.ZERO);
        try (var connection = owner.connect(Jms.CORE)) {
            connection.start();
            var session = connection.createSession(Session.SESSION_TRANSACTED);
            var consumer = session.createConsumer(session.createQueue(owner.address("work")));
            for (var attempt = 0; attempt < 10; attempt++) {
                text(consumer);
                session.rollback();
            }
        }
        await().until(() ->
                owner.list("DescribeDeadLetters", "groupList", "sourceQueue").equals(List.of("work")));
        for (var user : List.of(other, shared.user("default", ""))) {
            assertThat(user.outcome("ReceiveMessage queueName=DLQ")).isEqualTo("7000/10200");
            assertThat(user.call("DescribeDeadLetters").number("msgCount")).isZero();
        }
        owner.call("MoveMessages queueName=DLQ sourceQueue=work");
        assertThat(owner.call("ReceiveMessage queueName=work pollingWaitSeconds=20")
                        .text("msgBody"))
                .isEqualTo("bad");
    }

    @Test
    void tenantManagerSeesItsClientsAndManagesItsTemporaryQueues() throws Exception {
        var application = shared.tenant("");
        var manager = shared.user(application.tenant, "");
        var other = shared.tenant("");
        var connection = application.connect(Jms.CORE);
        connection.start();
        var session = connection.createSession(Session.SESSION_TRANSACTED);
        var temporary = session.createTemporaryQueue();
        var name = temporary.getQueueName();
        session.createProducer(temporary).send(session.createTextMessage("bad"));
        session.commit();
        var consumer = session.createConsumer(temporary);

        assertThat(manager.list("DescribeConnections", "connectionList", "user"))
                .containsExactly(application.id);
        assertThat(manager.call("DescribeConsumers queueName=" + name).number("totalCount"))
                .isEqualTo(1);
        assertThat(other.outcome("DescribeConsumers queueName=" + name)).isEqualTo("4440/10100");

        for (var attempt = 0; attempt < 10; attempt++) {
            text(consumer);
            session.rollback();
        }
        await().until(() ->
                manager.list("DescribeDeadLetters", "groupList", "sourceQueue").equals(List.of(name)));
        assertThat(manager.call("BrowseMessages queueName=DLQ sourceQueue=" + name)
                        .rows("msgList"))
                .hasSize(1);
    }

    @Test
    void tenantCannotClaimExistingAddressAndIsDeletedOnlyWhenEmpty() {
        shared.user("default", "").call("DeclareQueue queueName=EU.sales");
        assertThat(shared.errorOf("tenant create eu")).contains("EU.sales");
        assertThat(shared.errorOf("tenant create activemq")).contains("any name except");
        assertThat(shared.errorOf("credential add --tenant nobody --role=quorummq-full-access"))
                .contains("there is no tenant nobody");
        var user = shared.tenant("");
        user.call("CreateQueue queueName=q");
        assertThat(shared.errorOf("tenant delete " + user.tenant)).contains(user.id);
        shared.command("credential remove " + user.id);
        assertThat(shared.errorOf("tenant delete " + user.tenant)).contains("1 queues");
        shared.command("queue delete q --tenant " + user.tenant);
        shared.command("tenant delete " + user.tenant);
        shared.node.restartAfter(Duration.ZERO);
        shared.command("tenant create " + user.tenant);
    }

    @Test
    void addressesThatCannotBeDeletedAsTopicsKeepATenantOnlyWhileTheyHaveSubscriptions() throws Exception {
        var user = shared.tenant("");
        var session = user.session(Jms.CORE, "reader");
        session.createDurableSubscriber(session.createTopic(user.address("news.#")), "all")
                .close();
        user.call("DeclareTopic topicName=quorummq.reserved");
        shared.command("credential remove " + user.id);

        assertThat(shared.errorOf("tenant delete " + user.tenant)).contains("1 topics");

        var successor = shared.user(user.tenant, "");
        var again = await().ignoreExceptions().until(() -> successor.session(Jms.CORE, "reader"), any -> true);
        again.unsubscribe("all");
        shared.command("credential remove " + successor.id);
        shared.command("tenant delete " + user.tenant);
        shared.command("tenant create " + user.tenant);
    }

    @Test
    void movesAndTracesOfDeletedTenantAreNotInherited() {
        var old = shared.tenant("");
        old.call("CreateQueue queueName=q trace=1");
        old.call("SendMessage queueName=q msgBody=x");
        var move = old.call("DiscardMessages queueName=q").text("moveId");
        await().until(() ->
                !old.list("QueryMessageTrace queueName=q", "eventList", "msgId").isEmpty());
        old.call("DeleteQueue queueName=q");
        shared.command("credential remove " + old.id);
        shared.command("tenant delete " + old.tenant);
        assertThat(shared.user("default", "").list("DescribeMoves", "moveList", "moveId"))
                .doesNotContain(move);

        shared.command("tenant create " + old.tenant);
        var heir = shared.user(old.tenant, "");
        heir.call("CreateQueue queueName=q trace=1");
        assertThat(heir.call("DescribeMoves").number("totalCount")).isZero();
        shared.node.restartAfter(Duration.ZERO);
        assertThat(heir.list("QueryMessageTrace queueName=q", "eventList", "msgId"))
                .isEmpty();
    }

    @Test
    void definitionsAreScopedToOneTenant(@TempDir Path directory) throws IOException {
        var from = shared.tenant("");
        var to = shared.tenant("");
        var file = directory.resolve("definitions.json");
        from.call("CreateQueue queueName=q maxQps=7 deadLetterQueueName=DLQ policy=0 maxReceiveCount=2");
        shared.command("definitions export " + file + " --tenant " + from.tenant);
        assertThat(Files.readString(file)).contains(from.id).doesNotContain(to.id, TestNode.CREDENTIAL.secretId());
        shared.command("definitions import " + file + " --no-users --tenant " + to.tenant);
        assertThat(to.call("GetQueueAttributes queueName=q").number("qps")).isEqualTo(7);
    }
}
