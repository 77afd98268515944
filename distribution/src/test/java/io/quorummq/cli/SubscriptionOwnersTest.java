/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.quorummq.config.Port;
import io.quorummq.core.credential.Credential;
import io.quorummq.queues.TestNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the owners of subscriptions through the REST API, the commands and definitions files. No endpoint is ever called. */
@Tag("slow")
final class SubscriptionOwnersTest {
    private static final String KEY = "keyOfTheTestUser";
    private static final String PARTNER = "partner --consume=news --send=inbox";
    private static final String TO_INBOX = "{\"protocol\":\"queue\",\"endpoint\":\"inbox\"}";

    @TempDir
    private Path directory;

    @Test
    void onlyOwnerAndManagersChangeAWebhookOrSeeItsUrl() throws Exception {
        try (var node = new TestNode(directory, xml -> xml)) {
            new CliRunner(node).out("topic create news");
            var owner = user(node, PARTNER);
            var other = user(node, "other --consume=news");

            var manager = user(node, "manager --role=" + Credential.FULL_ACCESS);
            var viewer = user(node, "viewer --role=" + Credential.VIEWER);
            var hook = " /topics/news/subscriptions/hook";
            assertThat(owner.status(
                            "PUT" + hook + " {\"protocol\":\"http\",\"endpoint\":\"http://hook.example/?t=SECRET\"}"))
                    .isEqualTo(201);

            for (var path : List.of(hook, " /topics/news/subscriptions")) {
                assertThat(owner.call("GET" + path).body()).contains("SECRET", "\"owner\":\"partner\"");
                assertThat(manager.call("GET" + path).body()).contains("SECRET");
                assertThat(viewer.call("GET" + path).body())
                        .contains("hook.example")
                        .doesNotContain("SECRET");
                assertThat(other.call("GET" + path).body())
                        .contains("hook.example")
                        .doesNotContain("SECRET");
            }
            assertThat(other.status("PATCH" + hook + " {\"endpoint\":\"http://hook.example/mine\"}"))
                    .isEqualTo(403);
            assertThat(other.status("DELETE" + hook)).isEqualTo(403);
            assertThat(owner.status("PATCH" + hook + " {\"owner\":\"other\"}")).isEqualTo(403);
            assertThat(owner.status("DELETE" + hook)).isEqualTo(204);
        }
    }

    @Test
    void subscriptionOfARemovedUserStaysHeldForANamesakeUntilItIsAssigned() throws Exception {
        try (var node = withSubscription(directory)) {
            var shell = new CliRunner(node);

            shell.out("credential remove partner");
            var namesake = user(node, PARTNER);
            shell.out("publish news kept");
            node.restartAfter(Duration.ZERO);

            assertThat(shell.out("subscription list")).contains("news/copy", "owner=partner", "held, because");
            assertThat(shell.out("cluster status")).contains("subscription news/copy is held");
            assertThat(shell.out("queue show inbox --json")).doesNotContain("\"activeMsgNum\":1");
            assertThat(namesake.status("DELETE /topics/news/subscriptions/copy"))
                    .isEqualTo(403);
            assertThat(shell.run("subscription set news copy owner=nobody").err())
                    .contains("nobody");

            shell.out("subscription set news copy owner=partner");
            await().until(() -> shell.out("receive inbox --delete --wait=1").contains("kept"));
            assertThat(shell.out("subscription list news")).doesNotContain("held");
        }
    }

    @Test
    void definitionsKeepTheOwnerWithItsUser() throws Exception {
        var file = directory.resolve("definitions.json").toString();
        var portable = directory.resolve("portable.json");
        try (var source = withSubscription(directory.resolve("source"))) {
            new CliRunner(source).out("definitions export", file);
            new CliRunner(source).out("definitions export --no-users", portable.toString());
        }

        try (var target = new TestNode(Files.createDirectories(directory.resolve("target")), xml -> xml)) {
            var shell = new CliRunner(target);
            shell.out("definitions import", file);

            assertThat(shell.out("subscription list news"))
                    .contains("owner=partner")
                    .doesNotContain("held");
            assertThat(shell.out("definitions import", file)).doesNotContain("owner");
            assertThat(portable).content().doesNotContain("owner");
        }
    }

    private static TestNode withSubscription(Path directory) throws Exception {
        var node = new TestNode(Files.createDirectories(directory), xml -> xml);
        new CliRunner(node).out("topic create news");
        new CliRunner(node).out("queue create inbox");
        assertThat(user(node, PARTNER).status("PUT /topics/news/subscriptions/copy " + TO_INBOX))
                .isEqualTo(201);
        return node;
    }

    private static RestUser user(TestNode node, String nameAndGrants) {
        new CliRunner(node).out("credential add " + nameAndGrants + " --secret-key=" + KEY);
        return new RestUser(node.port(Port.CMQ), new Credential(nameAndGrants.split(" ", 2)[0], KEY));
    }
}
