/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.admin.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorummq.core.credential.Credential;
import io.quorummq.core.credential.ExternalAccount;
import io.quorummq.core.credential.LoginRequest;
import io.quorummq.core.thread.BackgroundTasks;
import io.quorummq.core.thread.FutureFailure;
import io.quorummq.core.thread.Threads;
import io.quorummq.rest.api.Problem;
import io.quorummq.rest.api.ProblemType;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.stream.Stream;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.http.MimeTypes;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Routes the web console's HTTP requests to static files and API calls. It uses its own thread pool, so that health and
 * metrics requests never wait for the console.
 */
public final class Console implements Request.Handler, AutoCloseable {
    /** The URL path of the console page. */
    public static final String PATH = "/console/";

    private static final Logger LOG = LoggerFactory.getLogger(Console.class);
    private static final String CALLS = "api/";
    private static final byte[] DONE = "{}".getBytes(UTF_8);
    private static final int THREADS = 4;

    /**
     * The capacity of the task queue. It exceeds the combined connection limit of both ports, so that the requests of
     * one client cannot fill the queue.
     */
    private static final int WAITING_MAX = 2048;

    private static final int LOGIN_BYTES_MAX = 4 << 10;
    private static final int CALL_BYTES_MAX = 1 << 20;

    private static final Map<String, ClusterCall> CLUSTER_CALLS = Map.ofEntries(
            Map.entry("DescribeSession", (console, call) -> console.users.describeSession(call)),
            Map.entry("DescribeUsers", (console, call) -> console.users.list(call)),
            Map.entry("DescribeGrants", (console, call) -> console.users.listGrants(call)),
            Map.entry("AddUser", (console, call) -> console.users.add(call)),
            Map.entry("SetRoles", (console, call) -> console.users.setRoles(call)),
            Map.entry("SetNear", (console, call) -> console.users.setNear(call)),
            Map.entry("RotateKey", (console, call) -> console.users.rotateKey(call)),
            Map.entry("RemoveOlderKey", (console, call) -> console.users.removeOlderKey(call)),
            Map.entry("RemoveUser", (console, call) -> console.users.remove(call)),
            Map.entry("DescribeCluster", (console, call) -> console.cluster.status(call.by())),
            Map.entry(
                    "TransferLeadership",
                    (console, call) -> console.cluster.transferLeadership(
                            call.by(), call.field("node"), call.form().getOrDefault("shard", "0"))),
            Map.entry("DescribeShardTenants", (console, call) -> console.cluster.listShardTenants(call.by())),
            Map.entry("DescribePlugins", (console, call) -> console.cluster.listPlugins(call.by())),
            Map.entry("DescribeOutboxes", (console, call) -> console.cluster.listOutboxes(call.by())));

    private final String cookieName;
    private final ConsoleAuthenticator logins;
    private final ConsoleActionHandler actions;
    private final ConsoleClusterHandler cluster;
    private final ConsoleUserHandler users;
    private final ConsoleCallLimiter calls = new ConsoleCallLimiter();
    private final ExecutorService threads = Threads.fixed("console", THREADS, WAITING_MAX);

    /**
     * Creates the console.
     *
     * @param clusterId used in the cookie name, to distinguish two clusters that are reached through the same host
     *     name
     */
    public Console(
            UUID clusterId,
            ConsoleAuthenticator logins,
            ConsoleActionHandler actions,
            ConsoleClusterHandler cluster,
            ConsoleUserHandler users) {
        this.cookieName = "quorummq-" + Integer.toHexString(clusterId.hashCode());
        this.logins = logins;
        this.actions = actions;
        this.cluster = cluster;
        this.users = users;
    }

    /** Handles a request for a console path; returns false for any other path. */
    @Override
    public boolean handle(Request request, Response response, Callback callback) {
        var path = Request.getPathInContext(request);
        var isBrowser = request.getHeaders().contains(HttpHeader.ACCEPT, "text/html");
        if (PATH.equals(path + "/") || ("/".equals(path) && isBrowser)) {
            Response.sendRedirect(request, response, callback, PATH);
            return true;
        }
        if (!path.startsWith(PATH)) {
            return false;
        }
        var exchange = new ConsoleExchange(request, response, callback, cookieName);
        var name = path.equals(PATH) ? "index.html" : path.substring(PATH.length());
        var serving = CompletableFuture.completedFuture(exchange).thenComposeAsync(same -> serve(name, same), threads);
        BackgroundTasks.whenDone(serving, (served, failure) -> {
            if (failure != null) {
                sendError(exchange, FutureFailure.cause(failure));
            }
        });
        return true;
    }

    private CompletableFuture<Void> serve(String name, ConsoleExchange exchange) {
        exchange.site().requirePrivate();
        if (!name.startsWith(CALLS)) {
            exchange.requireMethod("GET", "HEAD");
            exchange.respond(HttpStatus.OK_200, MimeTypes.DEFAULTS.getMimeByExtension(name), ConsoleFiles.read(name));
            return CompletableFuture.completedFuture(null);
        }
        exchange.requireMethod("POST");
        exchange.site().requireSameOrigin(exchange.request().getHeaders().get(HttpHeader.ORIGIN));
        var call = name.substring(CALLS.length());
        CompletableFuture<byte[]> answer = switch (call) {
            case "LogIn" -> logIn(exchange);
            case "LogOut" -> logOut(exchange);
            default ->
                ClusterProblems.translated(
                                logins.sessionUser(
                                        exchange.cookie(), exchange.certificates(), exchange.address(), threads),
                                true)
                        .thenCompose(user -> admit(call, user, exchange));
        };
        return answer.thenAccept(json -> exchange.respond(HttpStatus.OK_200, "application/json", json));
    }

    private CompletableFuture<byte[]> logIn(ConsoleExchange exchange) {
        var address = exchange.address();
        var certificates = exchange.certificates();
        return exchange.form(LOGIN_BYTES_MAX)
                .thenApply(form -> new LoginRequest(form.get("user"), form.get("key"), certificates, null))
                .thenComposeAsync(login -> logins.logIn(login, address, threads), threads)
                .thenAccept(exchange::setToken)
                .thenApply(set -> DONE);
    }

    private CompletableFuture<byte[]> logOut(ConsoleExchange exchange) {
        exchange.setToken("");
        return logins.logOut(exchange.cookie(), threads).thenApply(ended -> DONE);
    }

    /**
     * Acquires a call slot, then reads the request body and executes the call. Large bodies are thus read only from
     * logged-in users, and only a few at a time.
     */
    private CompletableFuture<byte[]> admit(String call, Credential user, ConsoleExchange exchange) {
        var caller = ExternalAccount.foldId(user.secretId());
        calls.acquire(caller);
        Request.addCompletionListener(exchange.request(), failure -> calls.release(caller));
        return exchange.form(CALL_BYTES_MAX)
                .thenComposeAsync(form -> perform(new ConsoleCall(call, user, form, exchange)), threads);
    }

    private CompletionStage<byte[]> perform(ConsoleCall call) {
        var own = CLUSTER_CALLS.get(call.name());
        return own == null ? actions.perform(call) : own.perform(this, call);
    }

    /** Returns the names of all calls that need a session. */
    public static List<String> callNames() {
        return Stream.concat(CLUSTER_CALLS.keySet().stream(), ConsoleActionHandler.ALLOWED.stream())
                .sorted()
                .toList();
    }

    private void sendError(ConsoleExchange exchange, Throwable failure) {
        if (failure instanceof ActionFailure rejected) {
            exchange.respondWithProblem(rejected.problem(), rejected.members());
            return;
        }
        var id = actions.nextRequestId();
        var problem = switch (failure) {
            case Problem known -> known;
            case RejectedExecutionException _ ->
                ProblemType.UNAVAILABLE.because("The console is busy. Try again in a moment.");
            default ->
                ClusterProblems.of(failure, false).orElseGet(() -> {
                    LOG.error("Request {} to the console failed", id, failure);
                    return Problem.internalError();
                });
        };
        var members = problem.members(id);
        if (!problem.parameter().isEmpty()) {
            members.put("parameter", problem.parameter());
        }
        exchange.respondWithProblem(problem, members);
    }

    @Override
    public void close() {
        threads.shutdown();
    }

    private interface ClusterCall {
        CompletionStage<byte[]> perform(Console console, ConsoleCall call);
    }
}
