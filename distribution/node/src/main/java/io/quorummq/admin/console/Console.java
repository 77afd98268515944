/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.admin.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorummq.core.credential.Credential;
import io.quorummq.core.credential.ExternalAccount;
import io.quorummq.core.credential.LoginRequest;
import io.quorummq.core.json.Json;
import io.quorummq.core.thread.BackgroundTasks;
import io.quorummq.core.thread.FutureFailure;
import io.quorummq.core.thread.Threads;
import io.quorummq.replication.peer.NotSentException;
import io.quorummq.replication.peer.PeerRejectedException;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeoutException;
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
            Map.entry(
                    "DescribeSession",
                    (handler, by, form) -> CompletableFuture.completedFuture(Json.bytes(handler.describe(by)))),
            Map.entry("DescribeCluster", (handler, by, form) -> handler.status(by)),
            Map.entry("DescribeUsers", (handler, by, form) -> handler.listUsers(by)),
            Map.entry(
                    "AddUser",
                    (handler, by, form) ->
                            handler.addUser(by, field(form, "user"), field(form, "roles"), field(form, "tenant"))),
            Map.entry(
                    "SetRoles", (handler, by, form) -> handler.setRoles(by, field(form, "user"), field(form, "roles"))),
            Map.entry("RemoveUser", (handler, by, form) -> handler.removeUser(by, field(form, "user"))),
            Map.entry("SetNear", (handler, by, form) -> handler.setNear(by, field(form, "user"), field(form, "near"))),
            Map.entry(
                    "TransferLeadership",
                    (handler, by, form) ->
                            handler.transferLeadership(by, field(form, "node"), form.getOrDefault("shard", "0"))),
            Map.entry("DescribeShardTenants", (handler, by, form) -> handler.listShardTenants(by)),
            Map.entry("DescribePlugins", (handler, by, form) -> handler.listPlugins(by)),
            Map.entry("DescribeOutboxes", (handler, by, form) -> handler.listOutboxes(by)));

    private final String cookieName;
    private final ConsoleAuthenticator logins;
    private final ConsoleActionHandler actions;
    private final ConsoleClusterHandler cluster;
    private final ConsoleCallLimiter calls = new ConsoleCallLimiter();
    private final ExecutorService threads = Threads.fixed("console", THREADS, WAITING_MAX);

    /**
     * Creates the console.
     *
     * @param clusterId used in the cookie name, to distinguish two clusters that are reached through the same host
     *     name
     */
    public Console(
            UUID clusterId, ConsoleAuthenticator logins, ConsoleActionHandler actions, ConsoleClusterHandler cluster) {
        this.cookieName = "quorummq-" + Integer.toHexString(clusterId.hashCode());
        this.logins = logins;
        this.actions = actions;
        this.cluster = cluster;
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
                logins.sessionUser(exchange.cookie(), exchange.certificates(), exchange.address(), threads)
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
        return exchange.form(CALL_BYTES_MAX).thenComposeAsync(form -> perform(call, user, form, exchange), threads);
    }

    private CompletableFuture<byte[]> perform(
            String call, Credential user, Map<String, String> form, ConsoleExchange exchange) {
        var own = CLUSTER_CALLS.get(call);
        return own == null ? actions.call(call, user, form, exchange) : own.perform(cluster, user, form);
    }

    /** Returns the names of all calls that need a session. */
    public static List<String> callNames() {
        return Stream.concat(CLUSTER_CALLS.keySet().stream(), ConsoleActionHandler.ALLOWED.stream())
                .sorted()
                .toList();
    }

    private static String field(Map<String, String> form, String name) {
        return form.getOrDefault(name, "");
    }

    private static void sendError(ConsoleExchange exchange, Throwable failure) {
        switch (failure) {
            case ConsoleException rejection -> exchange.respondWithError(rejection.status(), rejection.getMessage());
            case PeerRejectedException _ -> exchange.respondWithError(HttpStatus.CONFLICT_409, failure.getMessage());
            case RejectedExecutionException _ ->
                exchange.respondWithError(
                        HttpStatus.SERVICE_UNAVAILABLE_503, "The console is busy. Try again in a moment.");
            case NotSentException _ ->
                exchange.respondWithError(
                        HttpStatus.SERVICE_UNAVAILABLE_503, "The leader cannot be reached. Nothing was done.");
            case IOException _, TimeoutException _ ->
                exchange.respondWithError(
                        HttpStatus.SERVICE_UNAVAILABLE_503,
                        "The leader did not respond. The change may or may not have been applied.");
            default -> {
                LOG.error("Failed to process a console request; the browser receives HTTP status 500", failure);
                exchange.respondWithError(
                        HttpStatus.INTERNAL_SERVER_ERROR_500, "Internal error. See the node's log for details.");
            }
        }
    }

    @Override
    public void close() {
        threads.shutdown();
    }

    private interface ClusterCall {
        CompletableFuture<byte[]> perform(ConsoleClusterHandler handler, Credential by, Map<String, String> form);
    }
}
