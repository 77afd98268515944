/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.quorummq.admin.console.Console;
import io.quorummq.cmqclient.CmqClient;
import io.quorummq.cmqclient.CmqErrorResponseException;
import io.quorummq.config.Port;
import io.quorummq.console.ConsoleClient;
import io.quorummq.core.credential.Credential;
import io.quorummq.node.EarlierFounding;
import io.quorummq.queues.TestNode;
import io.quorummq.replication.identity.ClusterConfiguration;
import io.quorummq.rest.action.ActionRegistry;
import io.quorummq.rest.api.RestApi;
import jakarta.jms.JMSException;
import jakarta.jms.JMSSecurityException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.qpid.jms.JmsConnectionFactory;
import org.glassfish.jersey.server.model.Resource;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tries every REST route, CMQ action and console call with every kind of credential, and compares with {@code access.txt}. */
@Tag("slow")
final class AccessMatrixTest {
    private static final String KEY = TeamLoginModule.PASSWORD;

    private static final String NOTHING = "login";
    private static final String SENDER = "login see send";
    private static final String CONSUMER = "login see inspect consume";
    private static final String OWNER = "login see inspect send consume own";
    private static final String FULL = OWNER + " operate";
    private static final String ADMINISTRATOR = FULL + " audit administer";
    private static final String TENANT_VIEWER = "login see inspect";
    private static final String VIEWER = TENANT_VIEWER + " audit";

    private static final String LOGINS = """
            <broker-plugins><broker-plugin class-name="io.quorummq.core.artemis.LoginPlugin">
              <property key="external-logins" value="true"/>
              <property key="group.admins" value="roles=quorummq-admin"/>
              <property key="group.senders" value="roles=quorummq-send:orders,quorummq-send:news"/>
            </broker-plugin>""";
    private static final String SETTINGS = """
            <security-settings><security-setting match="#">
              <permission type="send" roles="shop"/>
              <permission type="manage" roles="ops"/>
            </security-setting></security-settings></core>""";

    /** The parameters of every action and console call, unless its row replaces them. */
    private static final String PARAMETERS = "queueName=orders topicName=news tenantName=spare user=spare";

    private static final Pattern DELETES_FIXTURE =
            Pattern.compile("DELETE|(Delete|Remove)(Cmq)?(Queue|Topic|Subscribe)|Unsubscribe");
    private static final int NO_PERMISSION = 10461;

    private final List<String> actions = new ActionRegistry(List.of()).names();
    private final List<String> mismatches = new ArrayList<>();
    private TestNode node;

    @Test
    void everyCallHasAnExpectedResult() throws IOException {
        var routes = RestApi.resources().stream()
                .flatMap(resource -> Resource.from(resource.getClass()).getChildResources().stream())
                .flatMap(child -> child.getResourceMethods().stream()
                        .map(method -> method.getHttpMethod() + " /" + child.getPath()));
        var calls =
                Stream.concat(actions.stream(), Console.callNames().stream()).distinct();

        assertThat(rows().stream().map(Row::call))
                .containsExactlyInAnyOrderElementsOf(
                        Stream.concat(routes, calls).toList());
    }

    @Test
    void newInstance(@TempDir Path directory) throws Exception {
        try (var started = start(directory)) {
            var shell = new CliRunner(started);
            shell.out("tenant create acme");
            var plain = user("plain --role=quorummq-full-access");
            var consumer = user("consumer --consume=orders --consume=news");

            expectNoAccess(new Credential("AKIDunknown", KEY));
            expect(TestNode.CREDENTIAL, ADMINISTRATOR);
            expect(user("granted --role=quorummq-admin"), ADMINISTRATOR);
            expect(plain, FULL);
            expect(user("sender --send=#"), SENDER);
            expect(consumer, CONSUMER);
            expect(user("stranger --send=other --consume=billing.#"), NOTHING);
            expect(user("tenant --tenant=acme --role=quorummq-full-access").withTenant("acme"), OWNER);
            expect(user("tenantAdmin --tenant=acme --role=quorummq-admin").withTenant("acme"), OWNER);
            expect(
                    user("tenantSender --tenant=acme --send=orders --send=acme.news")
                            .withTenant("acme"),
                    SENDER);
            expect(user("viewer --role=quorummq-viewer"), VIEWER);
            expect(user("tenantViewer --tenant=acme --role=quorummq-viewer").withTenant("acme"), TENANT_VIEWER);
            var shop = user("shop --role=shop");
            expect(shop, NOTHING);
            expect(new Credential("alice@admins", KEY), ADMINISTRATOR);
            expect(new Credential("bob@senders", KEY), SENDER);

            var settings = shell.out("config show").replace("</core>", SETTINGS);
            shell.out(
                    "config apply",
                    Files.writeString(directory.resolve("live.xml"), settings).toString());
            expect(plain, FULL);
            expect(consumer, CONSUMER);
            expect(shop, SENDER);
            expect(user("ops --role=ops"), "login operate");
            expect(user("late --role="), NOTHING);
        }
        assertThat(String.join("\n", mismatches)).isEmpty();
    }

    @Test
    void upgradedInstanceWhoseFirstCredentialHasNoRole(@TempDir Path directory) throws Exception {
        try (var started = start(directory)) {
            EarlierFounding.simulate(started.running(), "AKIDplain " + KEY, "AKIDshop " + KEY + " roles=shop");
            var plain = new Credential("AKIDplain", KEY);

            expect(TestNode.CREDENTIAL, ADMINISTRATOR);
            expect(plain, FULL);
            assertThat(rest(plain).call("GET /users").body())
                    .contains("quorummq credential set AKIDplain --role quorummq-viewer");
            var shell = new CliRunner(started);
            await().ignoreExceptions().untilAsserted(() -> user("later --role=shop"));
            shell.out("credential remove " + TestNode.CREDENTIAL.secretId());
            assertThat(shell.out("credential list").lines())
                    .containsExactly(
                            "AKIDplain roles=quorummq-full-access",
                            "AKIDshop roles=quorummq-full-access,shop",
                            "AKIDlater roles=shop");
        }
        assertThat(String.join("\n", mismatches)).isEmpty();
    }

    @Test
    void onlyThoseWhoSeeTheClusterGetItsWarningsWhichNameOtherTenants(@TempDir Path directory) throws Exception {
        try (var started = start(directory)) {
            var shell = new CliRunner(started);
            shell.out("queue create inbox");
            shell.out("topic create payments");
            shell.out("subscription create payments copy inbox owner=removed");
            var url = node.consoleUrl().getAuthority();
            var viewer = ConsoleClient.of(url).loggedIn(user("viewer --role=quorummq-viewer"));
            var sender = ConsoleClient.of(url).loggedIn(user("sender --send=orders"));

            assertThat(viewer.call("DescribeCluster", Map.of()).body()).contains("payments/copy");
            assertThat(sender.call("DescribeCluster", Map.of()).body())
                    .contains("n1")
                    .doesNotContain("payments");
        }
    }

    @Test
    void mistakesWithRolesDoNotCostAUserItsAccess(@TempDir Path directory) throws Exception {
        try (var started = start(directory)) {
            var app = user("app --role=quorummq-full-access");

            assertThat(rest(app).call("GET /users").body()).contains("is to keep: quorummq-full-access");
            assertThat(new CliRunner(started)
                            .run("credential set AKIDapp --role=quorummq-veiwer")
                            .err())
                    .contains("is not built in");
        }
    }

    @Test
    void viewerSeesEveryTenantAndClientButNoBodyOrSecret(@TempDir Path directory) throws Exception {
        try (var started = start(directory)) {
            var shell = new CliRunner(started);
            shell.out("tenant create acme");
            shell.out("queue create payroll --tenant=acme");
            shell.out("send payroll salary --tenant=acme");
            shell.out("topic create news");
            shell.out("subscription create news hook https://hooks.invalid/token-of-the-hook");
            var viewer = user("viewer --role=quorummq-viewer --send=#");
            var pure = user("pure --role=quorummq-viewer");
            var rest = rest(viewer);
            var console = ConsoleClient.of(node.consoleUrl().getAuthority()).loggedIn(viewer);

            var clusterId =
                    ClusterConfiguration.read(node.home().cluster()).clusterId().toString();
            assertThat(rest.call("GET /cluster").body())
                    .contains(clusterId.substring(0, 8))
                    .doesNotContain(clusterId);
            assertThat(rest.call("GET /tenants").body()).contains("acme");
            assertThat(rest.call("GET /queues?tenant=acme").body()).contains("payroll");
            assertThat(rest.call("GET /topics/news/subscriptions/hook").body())
                    .contains("hooks.invalid")
                    .doesNotContain("token-of-the-hook");
            assertThat(rest.call("GET /users").body()).contains("AKIDpure").doesNotContain(KEY);
            assertThat(List.of(
                            "GET /queues/payroll/messages?tenant=acme",
                            "POST /queues/payroll/messages?tenant=acme x",
                            "PUT /queues/new?tenant=acme",
                            "GET /config?passwords=show"))
                    .allSatisfy(request ->
                            assertThat(rest.status(request)).as(request).isEqualTo(403));
            try (var connection = new JmsConnectionFactory("amqp://127.0.0.1:" + node.port(Port.AMQP))
                    .createConnection(pure.secretId(), KEY)) {
                var session = connection.createSession();
                assertThat(console.call("DescribeConnections", Map.of()).body()).contains("AKIDpure");
                assertThatThrownBy(session::createTemporaryQueue).isInstanceOf(JMSException.class);
                assertThatThrownBy(() -> session.createBrowser(session.createQueue("DLQ"))
                                .getEnumeration())
                        .isInstanceOf(JMSSecurityException.class);
            }
        }
    }

    @Test
    void noUserIsCreatedWithoutAGrant(@TempDir Path directory) throws Exception {
        try (var started = start(directory)) {
            var shell = new CliRunner(started);
            var file = "{\"format\": 1, \"users\": [{\"secretId\": \"app\"}]}";
            var console = ConsoleClient.of(node.consoleUrl().getAuthority()).loggedIn(TestNode.CREDENTIAL);

            assertThat(List.of(
                            shell.runExpecting(2, "credential add app").err(),
                            rest(TestNode.CREDENTIAL).call("PUT /users/app").body(),
                            console.call("AddUser", Map.of("user", "app")).body(),
                            shell.withInput(file)
                                    .runExpecting(2, "definitions import -")
                                    .err()))
                    .allSatisfy(error -> assertThat(error).contains("needs a grant", Credential.FULL_ACCESS));
            assertThat(shell.out("credential list")).doesNotContain("app");

            shell.withInput(file).out("definitions import - --default-role=" + Credential.FULL_ACCESS);
            assertThat(shell.out("credential list")).contains("app roles=" + Credential.FULL_ACCESS);
        }
    }

    private TestNode start(Path directory) throws IOException {
        var etc = directory.resolve("home/etc");
        node = new TestNode(directory, xml -> {
            try {
                Files.writeString(
                        etc.resolve("login.config"), "activemq { " + TeamLoginModule.class.getName() + " required; };");
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            return TestNode.withRemoteConfiguration(xml).replace("<broker-plugins>", LOGINS);
        });
        return node;
    }

    private Credential user(String nameAndOptions) {
        new CliRunner(node).out("credential add AKID" + nameAndOptions + " --secret-key=" + KEY);
        return new Credential("AKID" + nameAndOptions.split(" ", 2)[0], KEY);
    }

    private RestUser rest(Credential user) {
        return new RestUser(node.port(Port.CMQ), user);
    }

    /** Sends the actions concurrently, because the node delays each failed login. */
    private void expectNoAccess(Credential user) throws Exception {
        expect(user, "");
        try (var cmq = node.cmq(user)) {
            var calls =
                    actions.stream().map(action -> cmq.call(action, Map.of())).toList();
            assertThat(calls).allSatisfy(call -> assertThatThrownBy(call::join).hasMessageContaining("code 4100"));
        }
    }

    private void expect(Credential user, String access) throws Exception {
        var has = Set.of(
                ("nothing " + access + (access.matches(".*(send|consume).*") ? " send-or-consume" : "")).split(" "));
        var anonymous = ConsoleClient.of(node.consoleUrl().getAuthority());
        var console = has.contains("login") ? anonymous.loggedIn(user) : anonymous;
        createFixture(user);
        try (var cmq = node.cmq(user)) {
            for (var row : rows()) {
                if (row.call().contains(" /")) {
                    var response = rest(user).call(row.request(user));
                    compare(
                            user,
                            has,
                            row,
                            new Outcome(
                                    "REST", Set.of(401, 403, 429).contains(response.statusCode()), response.body()));
                }
                if (actions.contains(row.call()) && user.canSign() && has.contains("login")) {
                    compare(user, has, row, perform(cmq, row.call(), row.parameters(user)));
                }
                if (Console.callNames().contains(row.call())) {
                    var response = console.call(row.call(), row.parameters(user));
                    var isDenied = Set.of(401, 403).contains(response.statusCode());
                    compare(user, has, row, new Outcome("console", isDenied, response.body()));
                }
            }
        }
    }

    private static Outcome perform(CmqClient cmq, String action, Map<String, String> parameters) {
        try {
            return new Outcome(
                    "CMQ", false, cmq.call(action, parameters).join().members().toString());
        } catch (CompletionException e) {
            var error = (CmqErrorResponseException) e.getCause();
            return new Outcome("CMQ", error.moduleCode() == NO_PERMISSION, error.getMessage());
        }
    }

    private void compare(Credential user, Set<String> has, Row row, Outcome outcome) throws Exception {
        var leaksName = row.needs().equals(List.of("login"))
                && !has.contains("see")
                && outcome.text().matches("(?s).*\\b(orders|news)\\b.*");
        if (outcome.isDenied() == has.containsAll(row.needs()) || leaksName) {
            mismatches.add(row.call() + " by " + user.secretId() + ": " + outcome);
        }
        if (!outcome.isDenied() && DELETES_FIXTURE.matcher(row.call()).find()) {
            createFixture(user);
        }
    }

    private void createFixture(Credential user) throws Exception {
        for (var request : List.of(
                "PUT /queues/orders%s",
                "PUT /topics/news%s",
                "PUT /topics/news/subscriptions/copy%s {\"protocol\":\"queue\",\"endpoint\":\"orders\"}")) {
            var response = rest(TestNode.CREDENTIAL).call(request.formatted("?tenant=" + user.tenant()));
            assertThat(response.statusCode()).as(response.body()).isIn(200, 201, 409);
        }
    }

    private static List<Row> rows() throws IOException {
        return Files.readAllLines(Path.of("src/test/resources/access.txt")).stream()
                .filter(line -> !line.isBlank() && !line.startsWith("#"))
                .map(line -> (line + "|").split(" *\\| *", -1))
                .flatMap(cells -> Stream.of(cells[1].split(", "))
                        .map(call -> new Row(List.of(cells[0].split(" ")), call, cells[2])))
                .toList();
    }

    private record Outcome(String api, boolean isDenied, String text) {}

    private record Row(List<String> needs, String call, String arguments) {
        /** A new subscription needs an unused name, because its endpoint is checked last. */
        String subscription(Credential user) {
            return arguments.contains("endpoint") ? user.secretId().replace('@', '-') : "copy";
        }

        String request(Credential user) {
            var line = call.replace("{queue}", "orders")
                    .replace("{topic}", "news")
                    .replace("{subscription}", subscription(user))
                    .replaceAll("\\{(user|tenant)}", "spare")
                    .replaceAll("\\{\\w+}", "1");
            return line + (arguments.startsWith("?") ? "" : " ") + arguments;
        }

        Map<String, String> parameters(Credential user) {
            var all = new HashMap<>(Map.of("subscriptionName", subscription(user)));
            Stream.of((PARAMETERS + " " + arguments).split(" "))
                    .map(word -> word.split("=", 2))
                    .forEach(pair -> all.put(pair[0], pair[1]));
            all.values().removeIf(String::isEmpty);
            return all;
        }
    }
}
