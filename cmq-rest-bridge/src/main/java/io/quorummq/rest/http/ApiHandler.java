/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.http;

import io.quorummq.core.CmqError;
import io.quorummq.core.CmqException;
import io.quorummq.core.thread.BackgroundTasks;
import io.quorummq.core.thread.FutureFailure;
import io.quorummq.rest.action.Reply;
import io.quorummq.rest.api.RestApi;
import io.quorummq.rest.request.RequestRouter;
import io.quorummq.rest.transport.CmqEndPoint;
import io.quorummq.rest.transport.RestSettings;
import java.nio.ByteBuffer;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.eclipse.jetty.http.HttpField;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpURI;
import org.eclipse.jetty.http.PreEncodedHttpField;
import org.eclipse.jetty.http.UriCompliance;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;
import org.eclipse.jetty.util.thread.Scheduler;
import org.jspecify.annotations.Nullable;

/**
 * The Jetty handler for the CMQ API and the REST API, which never blocks a thread on network I/O. A request is passed on
 * once its body is complete, and a response is sent in a single write. Requests that cannot be valid API requests are
 * rejected here.
 */
final class ApiHandler extends Handler.Abstract {
    private static final Set<String> PATHS = Set.of("/", "/v2/index.php", "/v2/index.php/v2/index.php");
    /** The path at which the commands call CMQ actions with a password, for a user who cannot sign requests. */
    private static final String COMMANDS_PATH = "/commands";

    private static final HttpField JSON =
            new PreEncodedHttpField(HttpHeader.CONTENT_TYPE, "application/json;charset=utf-8");
    private static final HttpField CLOSE = new PreEncodedHttpField(HttpHeader.CONNECTION, "close");
    private static final byte[] NO_BODY = {};
    private static final String SIGNPOST = "This port serves QuorumMQ's REST API, which " + RestApi.ROOT
            + "/openapi.json describes, and the CMQ API.\nThe web console is at /console/ on the admin port, 9090 by default.\n";

    private final CmqRequestHandler cmq;
    private final RestApi rest;
    private final RestDispatcher resources;
    private final @Nullable ForeignApi foreign;
    private final RequestRouter requests;
    private final JsonResponseCodec answers;
    private final RequestBody.BodyLimits bounds;
    private final RequestBody.BodyLimits foreignBounds;
    private final long millisPerMegabyte;
    private final Scheduler scheduler;

    ApiHandler(
            CmqRequestHandler cmq,
            RestApi rest,
            @Nullable ForeignApi foreign,
            RequestRouter requests,
            JsonResponseCodec answers,
            RestSettings settings,
            Scheduler scheduler) {
        this.cmq = cmq;
        this.rest = rest;
        this.resources = new RestDispatcher(rest);
        this.requests = requests;
        this.answers = answers;
        this.bounds = new RequestBody.BodyLimits(settings);
        this.foreign = foreign;
        this.foreignBounds = bounds.times(ForeignApi.BODY_FACTOR);
        this.millisPerMegabyte = settings.requestTimeout().toMillis();
        this.scheduler = scheduler;
    }

    @Override
    public boolean handle(Request request, Response response, Callback callback) {
        var inFlight = requests.inFlight();
        inFlight.requestStarted();
        var connection =
                CmqEndPoint.of(request.getConnectionMetaData().getConnection().getEndPoint());
        connection.requestBegan();
        // Update the connection before running the callback, because the next request can arrive as soon as the
        // callback has run.
        var done = Callback.from(connection::requestEnded, Callback.from(callback, inFlight::requestFinished));
        if (inFlight.isDraining() || connection.holdsScarceMemory()) {
            response.getHeaders().put(CLOSE);
        }
        var path = request.getHttpURI().getPath();
        var method = request.getMethod();
        var encoding = request.getHeaders().get(HttpHeader.CONTENT_ENCODING);
        if (foreign != null && foreign.serves(request)) {
            serveForeign(foreign, request, response, done);
        } else if (RestApi.serves(request)) {
            serveRest(request, response, done);
        } else if (isAmbiguous(request.getHttpURI())) {
            response.getHeaders().put(CLOSE);
            Response.writeError(request, response, done, 400);
        } else if (COMMANDS_PATH.equals(path) && "POST".equals(method)) {
            serveCommand(request, response, done);
        } else if (isBrowserAtRoot(request)) {
            writeText(response, 200, SIGNPOST, done);
        } else if (path == null || !PATHS.contains(path)) {
            Response.writeError(request, response, done, 404);
        } else if (!"GET".equals(method) && !"POST".equals(method)) {
            rejectAndClose(response, discardingBody(request, done), CmqError.HTTP_METHOD.naming(method));
        } else if (encoding != null) {
            rejectAndClose(
                    response,
                    discardingBody(request, done),
                    CmqError.CANNOT_PARSE.because("body", encoding, "no Content-Encoding"));
        } else if ("GET".equals(method)) {
            serveCmq(request, NO_BODY, timed(request, response), done);
        } else {
            readBody(
                    request,
                    response,
                    done,
                    false,
                    (body, end) -> serveCmq(request, body, timed(request, response), end));
        }
        return true;
    }

    private static boolean isAmbiguous(HttpURI uri) {
        return uri.hasViolations() && !uri.getViolations().stream().allMatch(UriCompliance.DEFAULT::allows);
    }

    private static boolean isBrowserAtRoot(Request request) {
        return "/".equals(request.getHttpURI().getPathQuery())
                && "GET".equals(request.getMethod())
                && request.getHeaders().contains(HttpHeader.ACCEPT, "text/html");
    }

    /** The login is that of the REST API, with its rules for TLS, external users and guessing. */
    private void serveCommand(Request request, Response response, Callback callback) {
        afterLogin(
                request,
                response,
                callback,
                login -> (body, end) -> respond(
                        request, () -> cmq.handleFor(login.account(), request, body), timed(request, response), end));
    }

    private void serveRest(Request request, Response response, Callback callback) {
        afterLogin(
                request,
                response,
                callback,
                login -> (body, end) -> resources.dispatch(request, login, body, timed(request, response), end));
    }

    /** Reads the body only after the request has been authenticated by its headers. */
    private void afterLogin(
            Request request,
            Response response,
            Callback callback,
            Function<RestApi.Login, BiConsumer<byte[], Callback>> serve) {
        var afterRejection = discardingBody(request, callback);
        try {
            var served = rest.admit(request, response, afterRejection)
                    .thenAccept(admitted -> admitted.ifPresent(login -> readBody(
                            request, response, callback, !login.account().isEmpty(), serve.apply(login))));
            BackgroundTasks.whenDone(served, (done, bug) -> {
                if (bug != null) {
                    Response.writeError(request, response, afterRejection, FutureFailure.cause(bug));
                }
            });
        } catch (RuntimeException | Error bug) {
            Response.writeError(request, response, afterRejection, bug);
        }
    }

    /** Returns the callback for a response that is sent before the body has been read. */
    private Callback discardingBody(Request request, Callback callback) {
        return Callback.from(
                () -> RequestBody.discard(request, bounds, scheduler, callback::succeeded), callback::failed);
    }

    private void readBody(
            Request request,
            Response response,
            Callback callback,
            boolean isAuthenticated,
            BiConsumer<byte[], Callback> serve) {
        whenRead(
                RequestBody.read(request, bounds, scheduler, isAuthenticated),
                callback,
                serve,
                (refusal, done) -> rejectAndClose(response, done, refusal));
    }

    private void serveForeign(ForeignApi api, Request request, Response response, Callback callback) {
        whenRead(
                RequestBody.read(request, foreignBounds, scheduler, false),
                callback,
                (body, done) -> api.serve(request, body, timed(request, response), done),
                (refusal, done) -> {
                    response.getHeaders().put(CLOSE);
                    api.rejectBody(refusal, response, done);
                });
    }

    private static void whenRead(
            RequestBody body,
            Callback callback,
            BiConsumer<byte[], Callback> serve,
            BiConsumer<CmqException, Callback> reject) {
        var done = Callback.from(callback, body::release);
        CompletionStage<byte[]> whole = body;
        whole.whenComplete((bytes, failure) -> {
            if (failure == null) {
                serve.accept(bytes, done);
            } else if (failure instanceof CmqException refusal) {
                reject.accept(refusal, done);
            } else {
                done.failed(failure);
            }
        });
    }

    private Response timed(Request request, Response response) {
        return new TimedResponse(request, response, scheduler, millisPerMegabyte);
    }

    private void serveCmq(Request request, byte[] body, Response response, Callback callback) {
        if (CmqRequestDetector.isCmq(request, body)) {
            respond(request, () -> cmq.handle(request, body), response, callback);
        } else {
            rejectStray(response, "The request belongs to neither API.", callback);
        }
    }

    private static void respond(
            Request request, Supplier<CompletionStage<byte[]>> call, Response response, Callback callback) {
        try {
            call.get().whenComplete((json, bug) -> {
                if (bug == null) {
                    writeJson(response, json, callback);
                } else {
                    Response.writeError(request, response, callback, FutureFailure.cause(bug));
                }
            });
        } catch (RuntimeException | Error bug) {
            Response.writeError(request, response, callback, bug);
        }
    }

    private void rejectStray(Response response, String reason, Callback callback) {
        requests.countRejection(CmqError.CANNOT_PARSE);
        writeText(response, 400, SIGNPOST + reason + "\n", callback);
    }

    private static void writeText(Response response, int status, String text, Callback callback) {
        response.setStatus(status);
        response.getHeaders().put(HttpHeader.CONTENT_TYPE, "text/plain;charset=utf-8");
        Content.Sink.write(response, true, text, callback);
    }

    private static void writeJson(Response response, byte[] json, Callback callback) {
        response.setStatus(200);
        response.getHeaders().put(JSON).put(HttpHeader.CONTENT_LENGTH, json.length);
        response.write(true, ByteBuffer.wrap(json), callback);
    }

    /** Sends an error without having read the whole body, and therefore closes the connection after the response. */
    private void rejectAndClose(Response response, Callback callback, CmqException refusal) {
        response.getHeaders().put(CLOSE);
        if (RestApi.serves(response.getRequest())) {
            rest.rejectBody(refusal, response, callback);
            return;
        }
        if (!CmqRequestDetector.isCmq(response.getRequest(), NO_BODY)) {
            rejectStray(response, "The request was rejected: " + refusal.message(), callback);
            return;
        }
        var reply = Reply.error(refusal);
        var json = V3RequestHandler.isV3Request(response.getRequest())
                ? V3ResponseWriter.write(reply, requests.nextId())
                : answers.write(reply, requests.nextId(), 0);
        writeJson(response, json, callback);
    }
}
