/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.upgrade;

import static org.awaitility.Awaitility.await;

import io.quorummq.core.credential.Credential;
import jakarta.jms.JMSException;
import jakarta.jms.JMSSecurityException;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.concurrent.CompletionException;

/**
 * Tries each of a list of operations as each user of users-of-level-6.txt, and returns a table of the operations that are
 * allowed. It works with release 0.5.0 and later, and needs the tenant "team".
 *
 * <table>
 *   <caption>Operations</caption>
 *   <tr><td>login<td>Lists queues over REST.
 *   <tr><td>send, receive<td>Use the queue that the address roles name, over REST.
 *   <tr><td>core, amqp, signed<td>Send to it over core, consume from it over AMQP, and send to it with a CMQ signature.
 *   <tr><td>other, change, delete<td>Send to, change and delete another queue of the user's tenant.
 *   <tr><td>foreign<td>Receives from a queue of another tenant.
 *   <tr><td>tenants, cluster<td>Change a tenant, and read the status of the cluster.
 *   <tr><td>users, console<td>List the users over REST and in the console.
 *   <tr><td>transfer<td>Transfers leadership in the console.
 * </table>
 */
final class AccessTable {
    static final Path USERS = ReleaseFixtures.DIRECTORY.resolve("users-of-level-6.txt");

    /** The access in release 0.5.0 if the security settings let "reader" consume everything, and "writer" send. */
    static final String WITH_SETTINGS = """
            ops                 login send receive core amqp other change delete foreign tenants cluster users console transfer
            no-roles            login send receive core amqp other change delete foreign tenants cluster transfer
            AKIDno-roles        login send receive core amqp signed other change delete foreign tenants cluster transfer
            empty-roles         login
            writer              login send core other
            AKIDreader          login receive amqp
            sender              login send core
            AKIDconsumer        login receive amqp
            mixed               login send receive core amqp
            two-keys            login send receive core amqp other change delete foreign tenants cluster transfer
            two-keys/older      login send receive core amqp other change delete foreign tenants cluster transfer
            AKIDtwo-keys        login send receive core amqp signed other change delete foreign tenants cluster transfer
            AKIDtwo-keys/older  login send receive core amqp signed other change delete foreign tenants cluster transfer
            short-key           login send receive core amqp other change delete foreign tenants cluster transfer
            team-admin          login send receive core amqp other change delete
            team-no-roles       login send receive core amqp other change delete
            AKIDteam-writer     login send core signed other
            team-sender         login send core
            """;

    /** The access in release 0.5.0 without security settings. */
    static final String WITHOUT_SETTINGS = """
            ops                 login send receive core amqp other change delete foreign tenants cluster users console transfer
            no-roles            login send receive core amqp other change delete foreign tenants cluster transfer
            AKIDno-roles        login send receive core amqp signed other change delete foreign tenants cluster transfer
            empty-roles         login send receive core amqp other change delete foreign tenants
            writer              login send receive core amqp other change delete foreign tenants
            AKIDreader          login send receive core amqp signed other change delete foreign tenants
            sender              login send core
            AKIDconsumer        login receive amqp
            mixed               login send core
            two-keys            login send receive core amqp other change delete foreign tenants cluster transfer
            two-keys/older      login send receive core amqp other change delete foreign tenants cluster transfer
            AKIDtwo-keys        login send receive core amqp signed other change delete foreign tenants cluster transfer
            AKIDtwo-keys/older  login send receive core amqp signed other change delete foreign tenants cluster transfer
            short-key           login send receive core amqp other change delete foreign tenants cluster transfer
            team-admin          login send receive core amqp other change delete
            team-no-roles       login send receive core amqp other change delete
            AKIDteam-writer     login send receive core amqp signed other change delete
            team-sender         login send core
            """;

    private static final String QUEUE = "access.orders";

    private final NodeEndpoints node;
    private final Credential administrator;

    private AccessTable(NodeEndpoints node, Credential administrator) {
        this.node = node;
        this.administrator = administrator;
    }

    /** Applies the only changes of access that the upgrade steps of release 0.6.0 name. */
    static String upgraded(String table) {
        // The status needs the role quorummq-viewer or quorummq-admin, and transferring leadership needs the latter.
        return table.replace(" cluster transfer", "");
    }

    /** Returns one line per key. It throws for any outcome other than a success or a denial. */
    static TextTable measure(NodeEndpoints node, Credential administrator) throws Exception {
        var table = new AccessTable(node, administrator);
        var lines = new StringBuilder();
        for (var line : Files.readAllLines(USERS)) {
            if (!line.startsWith("#")) {
                var words = line.split(" ");
                var tenant = line.contains("tenant=team") ? "team" : "default";
                lines.append(table.row(words[0], new Credential(words[0], words[1]), tenant));
                if (line.contains("older-key=")) {
                    var olderKey = line.replaceFirst(".*older-key=(\\S+).*", "$1");
                    lines.append(table.row(words[0] + "/older", new Credential(words[0], olderKey), tenant));
                }
            }
        }
        return new TextTable(lines.toString());
    }

    /** A busy machine can cause a timeout or an election. That is never reported as a denial, and repeating is harmless. */
    private String row(String label, Credential user, String tenant) {
        return await().pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofSeconds(1))
                .atMost(Duration.ofMinutes(2))
                .ignoreExceptions()
                .until(() -> attemptRow(label, user, tenant), any -> true);
    }

    private String attemptRow(String label, Credential user, String tenant) throws Exception {
        var otherTenant = tenant.equals("team") ? "default" : "team";
        for (var queue : List.of(
                QUEUE + "?tenant=" + tenant, QUEUE + "?tenant=" + otherTenant, "access.billing?tenant=" + tenant)) {
            var response = node.rest(administrator, "PUT /queues/" + queue);
            if (response.statusCode() != 409 && !isAllowed(response)) {
                throw new IOException("failed to create the queue " + queue + ": " + response.body());
            }
        }
        var address = tenant.equals("team") ? "team." + QUEUE : QUEUE;
        var row = new StringJoiner(" ", "", "\n").add("%-19s".formatted(label));
        for (var operation : List.of(
                "login GET /queues",
                "send POST /queues/" + QUEUE + "/messages x",
                "receive POST /queues/" + QUEUE + "/receive?waitSeconds=0",
                "core",
                "amqp",
                "signed",
                "other POST /queues/access.billing/messages x",
                "change PATCH /queues/access.billing {\"visibilityTimeout\": 40}",
                "delete DELETE /queues/access.billing",
                "foreign POST /queues/" + QUEUE + "/receive?waitSeconds=0&tenant=" + otherTenant,
                "tenants PATCH /tenants/team {\"maxQueues\": 500}",
                "cluster GET /cluster",
                "users GET /users",
                "console",
                "transfer")) {
            var words = operation.split(" ", 2);
            var isAllowed = switch (words[0]) {
                case "core" -> isAllowed(() -> sendOverCore(user, address));
                case "amqp" -> isAllowed(() -> consumeOverAmqp(user, address));
                case "signed" -> user.secretId().startsWith("AKID") && maySendSigned(user);
                case "console" -> mayCallConsole(user, "DescribeUsers", Map.of());
                // The permission is checked before the shard, so no leader changes.
                case "transfer" -> mayCallConsole(user, "TransferLeadership", Map.of("shard", "none"));
                default -> isAllowed(node.rest(user, words[1]));
            };
            if (isAllowed) {
                row.add(words[0]);
            }
        }
        return row.toString();
    }

    private static boolean isAllowed(HttpResponse<String> response) throws IOException {
        if (response.statusCode() >= 300 && response.statusCode() != 403) {
            throw new IOException(response + ": " + response.body());
        }
        return response.statusCode() != 403;
    }

    private static boolean isAllowed(JmsOperation operation) throws JMSException {
        try {
            operation.run();
            return true;
        } catch (JMSSecurityException denied) {
            return false;
        }
    }

    private void sendOverCore(Credential user, String address) throws JMSException {
        try (var factory = node.core();
                var connection = factory.createConnection(user.secretId(), user.secretKey())) {
            var session = connection.createSession();
            session.createProducer(session.createQueue(address)).send(session.createTextMessage("x"));
        }
    }

    private void consumeOverAmqp(Credential user, String address) throws JMSException {
        try (var connection = node.amqp().createConnection(user.secretId(), user.secretKey())) {
            var session = connection.createSession();
            session.createConsumer(session.createQueue(address)).close();
        }
    }

    private boolean maySendSigned(Credential user) {
        try (var cmq = node.cmq(user)) {
            cmq.sendMessage(QUEUE, "x", Duration.ZERO).join();
            return true;
        } catch (CompletionException e) {
            if (String.valueOf(e.getMessage()).contains("10461")) {
                return false;
            }
            throw e;
        }
    }

    private boolean mayCallConsole(Credential user, String call, Map<String, String> parameters) throws Exception {
        var console = node.console(user);
        var response = console.call(call, parameters);
        console.status("LogOut");
        return response.body().contains("The shard is 'none'") || isAllowed(response);
    }

    private interface JmsOperation {
        void run() throws JMSException;
    }
}
