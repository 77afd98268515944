/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.api;

import io.quorummq.core.CmqError;
import io.quorummq.core.CmqException;
import io.quorummq.core.credential.CommandKey;
import io.quorummq.core.credential.Credentials;
import io.quorummq.core.thread.FutureFailure;
import io.quorummq.rest.action.Reply;
import io.quorummq.rest.request.RequestRouter;
import io.quorummq.rest.transport.ConnectionLogin;
import io.quorummq.rest.transport.HttpsTls;
import io.quorummq.rest.transport.RestSettings;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.security.SecureRandom;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpStatus;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;
import org.jspecify.annotations.Nullable;

/**
 * The entry point of the REST API. It authenticates requests, provides the JAX-RS resources that serve them, and
 * reports the errors that occur before a request reaches a resource.
 */
public final class RestApi {
    public static final String ROOT = "/api/v1";

    private static final String OPENAPI = ROOT + "/openapi.json";

    /** No response may be cached, embedded in another site, or run as a page, whatever its content type claims. */
    private static final HttpFields SECURITY_HEADERS = HttpFields.build()
            .put("Cache-Control", "no-store")
            .put("X-Content-Type-Options", "nosniff")
            .put("Content-Security-Policy", "sandbox; default-src 'none'; frame-ancestors 'none'")
            .put("Cross-Origin-Resource-Policy", "same-origin")
            .asImmutable();

    private final RequestRouter requests;
    private final RestAuthenticator authenticator;
    private final int bodyBytesMax;
    private final Credentials credentials;
    private final boolean allowsConfiguration;
    private volatile @Nullable Administration administration;

    public RestApi(
            RestSettings settings,
            RequestRouter requests,
            Credentials credentials,
            InstantSource clock,
            SecureRandom random) {
        this.requests = requests;
        this.authenticator = new RestAuthenticator(
                credentials,
                settings.restAllowsPlaintext(),
                clock,
                random,
                wait -> CompletableFuture.delayedExecutor(wait.toMillis(), TimeUnit.MILLISECONDS));
        this.bodyBytesMax = settings.maxRequestBytes();
        this.credentials = credentials;
        this.allowsConfiguration = settings.restAllowsConfiguration();
    }

    /** Accepts the key of this node's commands as the password of any built-in user. */
    public void accept(CommandKey key) {
        authenticator.accept(key);
    }

    /** Enables the resources for users, the status and the configuration. */
    public void administer(Administration cluster) {
        administration = cluster;
    }

    private AdminAccess accessOf(String account) {
        var caller = credentials
                .findAccount(account)
                .orElseThrow(() -> ProblemType.PERMISSION_DENIED.because("The credential has been removed"));
        return new AdminAccess(administration, caller, allowsConfiguration);
    }

    /** Returns whether the request is addressed to this API. */
    public static boolean serves(Request request) {
        var path = request.getHttpURI().getPath();
        return path != null && (path.equals(ROOT) || path.startsWith(ROOT + "/"));
    }

    /** Returns the objects with JAX-RS annotations that serve the API. */
    public static List<Object> resources() {
        return List.of(
                new QueueResource(),
                new MessageResource(),
                new LeaseResource(),
                new DeadLetterResource(),
                new BacklogResource(),
                new QuarantineResource(),
                new TopicResource(),
                new SubscriptionResource(),
                new TraceResource(),
                new TailResource(),
                new TenantResource(),
                new UserResource(),
                new ClusterResource(),
                new OpenApiResource());
    }

    /** Returns the JAX-RS provider that turns the exceptions of routing and of the resources into problem details. */
    public Object exceptionMapper() {
        return new ProblemMapper(requests);
    }

    /**
     * Checks and authenticates a request by its headers, without blocking. If it is rejected, sends the error and completes with an
     * empty result. The future completes on one of the server's threads.
     */
    public CompletableFuture<Optional<Login>> admit(Request request, Response response, Callback callback) {
        try {
            var path = RequestTarget.canonicalPath(request.getHttpURI());
            var login = path.equals(OPENAPI) ? CompletableFuture.completedFuture("") : authenticate(request);
            return login.thenApply(account -> {
                        checkHeaders(request);
                        return Optional.of(new Login(path, account));
                    })
                    .exceptionally(failure -> {
                        if (!(FutureFailure.cause(failure) instanceof Problem problem)) {
                            throw new CompletionException(failure);
                        }
                        reject(problem, response, callback);
                        return Optional.empty();
                    });
        } catch (Problem problem) {
            reject(problem, response, callback);
            return CompletableFuture.completedFuture(Optional.empty());
        }
    }

    private CompletableFuture<String> authenticate(Request request) {
        var connection = request.getConnectionMetaData();
        if (!(connection.getRemoteSocketAddress() instanceof InetSocketAddress client)) {
            throw ProblemType.UNAVAILABLE.because("The connection has been closed");
        }
        // Check the connection itself, because a client can claim any scheme in the request line.
        var isTls = connection.getConnection().getEndPoint().isSecure();
        var login = authenticator.authenticate(
                request.getHeaders(),
                client.getAddress(),
                isTls,
                HttpsTls.clientCertificates(request),
                ConnectionLogin.of(connection));
        return login.isDone() ? login : login.whenCompleteAsync((account, failure) -> {}, request.getContext());
    }

    /** Rejects the headers whose meaning would otherwise be ignored. */
    private static void checkHeaders(Request request) {
        var headers = request.getHeaders();
        for (var encoding : headers.getCSV(HttpHeader.CONTENT_ENCODING, false)) {
            if (!encoding.equalsIgnoreCase("identity")) {
                throw ProblemType.UNSUPPORTED_ENCODING.because(
                        "The body must not be compressed (Content-Encoding: " + Problem.shown(encoding) + ")");
            }
        }
        for (var coding : headers.getCSV(HttpHeader.TRANSFER_ENCODING, false)) {
            if (!coding.equalsIgnoreCase("chunked")) {
                throw ProblemType.NOT_IMPLEMENTED.because("The transfer coding is not supported (Transfer-Encoding: "
                        + Problem.shown(coding) + ", allowed: chunked)");
            }
        }
    }

    /** Prepares an admitted request, whose body has arrived, for the resources. */
    public Admitted startCall(Login login, Request request, byte[] body, Response response) {
        response.getHeaders().add(SECURITY_HEADERS);
        var call = new RestCall(
                requests, login.account(), () -> accessOf(login.account()), request, response.getHeaders(), body);
        return new Admitted(login.path(), Map.of(RestCall.class.getName(), call));
    }

    /** Reports that the body of a request is too large, or that there is no memory for it at the moment. */
    public void rejectBody(CmqException reason, Response response, Callback callback) {
        var problem = reason.error() == CmqError.CANNOT_PARSE
                ? ProblemType.TOO_LARGE.because(
                        "The request body is too large (allowed: at most " + bodyBytesMax + " bytes)")
                : ActionErrors.toProblem(Reply.error(reason), Map.of());
        reject(problem, response, callback);
    }

    /** Reports that Jetty could not decode the path of a request. */
    public void rejectPath(Response response, Callback callback) {
        var detail = "The path is invalid (allowed: percent-encoded UTF-8 without %00, with %25 for a percent sign)";
        reject(ProblemType.INVALID_REQUEST.because(detail), response, callback);
    }

    /** Adds problem details to an error whose status Jetty has chosen. */
    public void reportHttpError(Response response, Callback callback) {
        var problem = switch (response.getStatus()) {
            case HttpStatus.URI_TOO_LONG_414 -> ProblemType.URI_TOO_LONG.because("The request line is too long");
            case HttpStatus.REQUEST_HEADER_FIELDS_TOO_LARGE_431 ->
                ProblemType.HEADERS_TOO_LARGE.because("The request line and headers exceed max-header-bytes");
            case HttpStatus.INTERNAL_SERVER_ERROR_500 -> Problem.internalError();
            default -> ProblemType.INVALID_REQUEST.because("The request is not valid HTTP/1.1");
        };
        reject(problem, response, callback);
    }

    private void reject(Problem problem, Response response, Callback callback) {
        requests.countRejection(problem.type().countedAs());
        response.setStatus(problem.type().status());
        SECURITY_HEADERS.forEach(response.getHeaders()::put);
        problem.headers().forEach(response.getHeaders()::put);
        if (problem.type() == ProblemType.UNAUTHENTICATED
                && credentials.externalLogins().acceptsTokens()) {
            response.getHeaders().add(HttpHeader.WWW_AUTHENTICATE, "Bearer realm=\"QuorumMQ\"");
        }
        response.write(true, ByteBuffer.wrap(problem.body(requests.nextId())), callback);
    }

    /**
     * The result of checking a request's headers.
     *
     * @param account empty for a path that needs no login
     */
    public record Login(String path, String account) {}

    /** A request that may be dispatched to the resources, with this encoded path and these request properties. */
    public record Admitted(String path, Map<String, Object> properties) {}
}
