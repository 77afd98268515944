/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.sqs;

import io.quorummq.core.CmqError;
import io.quorummq.core.CmqException;
import io.quorummq.core.credential.Credentials;
import io.quorummq.core.thread.BackgroundTasks;
import io.quorummq.core.thread.FutureFailure;
import io.quorummq.rest.action.Action;
import io.quorummq.rest.action.NativeRequests;
import io.quorummq.rest.action.Reply;
import io.quorummq.rest.http.ForeignApi;
import io.quorummq.rest.json.JsonValues;
import io.quorummq.rest.request.AuthenticatedRequest;
import io.quorummq.rest.request.RequestRouter;
import io.quorummq.rest.transport.CmqEndPoint;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.eclipse.jetty.http.HttpField;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.PreEncodedHttpField;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.Callback;

/** Serves the JSON protocol of Amazon SQS, and rejects all other requests of AWS clients in a form that they understand. */
public final class SqsApi implements ForeignApi {
    private static final String TARGET = "X-Amz-Target";
    private static final String PREFIX = "AmazonSQS.";
    private static final HttpField JSON =
            new PreEncodedHttpField(HttpHeader.CONTENT_TYPE, "application/x-amz-json-1.0");
    private static final Map<String, SqsAction> BY_TARGET = SqsAction.ALL.stream()
            .collect(Collectors.toUnmodifiableMap(action -> PREFIX + action.operation(), action -> action));
    private static final String QUERY_REJECTION =
            "<ErrorResponse><Error><Type>Sender</Type><Code>" + SqsError.UNSUPPORTED_OPERATION.code()
                    + "</Code><Message>This server has only the JSON protocol of SQS. For SQS, use an SDK of 2024 or later and no presigned URL. Instead of SNS, use the topics of the REST API.</Message></Error></ErrorResponse>";

    private final RequestRouter requests;
    private final SqsAuthenticator authenticator;

    /** Creates the API. The router must have its {@link #actions}. */
    public SqsApi(RequestRouter requests, Credentials credentials, InstantSource clock) {
        this.requests = requests;
        this.authenticator = new SqsAuthenticator(credentials, clock);
    }

    public static List<Action> actions() {
        return List.copyOf(SqsAction.ALL);
    }

    @Override
    public boolean serves(Request request) {
        var authorization = request.getHeaders().get(HttpHeader.AUTHORIZATION);
        var query = request.getHttpURI().getQuery();
        return request.getHeaders().contains(TARGET)
                || (authorization != null && authorization.startsWith(SigV4Scope.ALGORITHM))
                || (query != null && query.contains("X-Amz-Algorithm=" + SigV4Scope.ALGORITHM));
    }

    @Override
    public void serve(Request request, byte[] body, Response response, Callback callback) {
        if (!request.getHeaders().contains(TARGET)) {
            requests.countRejection(CmqError.CANNOT_PARSE);
            response.setStatus(SqsError.UNSUPPORTED_OPERATION.status());
            response.getHeaders().put(HttpHeader.CONTENT_TYPE, "text/xml");
            Content.Sink.write(response, true, QUERY_REJECTION, callback);
            return;
        }
        var id = requests.nextId();
        var connection =
                CmqEndPoint.of(request.getConnectionMetaData().getConnection().getEndPoint());
        var written = requests.handleDecoded(
                        id, connection, () -> authenticated(id, request, body, connection.remoteAddress()))
                .thenAccept(reply -> write(id, reply, response, callback));
        BackgroundTasks.whenDone(written, (_, bug) -> {
            if (bug != null) {
                Response.writeError(request, response, callback, FutureFailure.cause(bug));
            }
        });
    }

    @Override
    public void rejectBody(CmqException rejection, Response response, Callback callback) {
        requests.countRejection(rejection.error());
        write(requests.nextId(), Reply.error(rejection), response, callback);
    }

    private AuthenticatedRequest authenticated(long id, Request request, byte[] body, String address) {
        var headers = request.getHeaders();
        var action = actionOf(headers.get(TARGET));
        var scope = authenticator.verify(request, body, address);
        var input = SqsInput.parse(body);
        var parameters = new HashMap<>(action.routing().apply(input));
        parameters.put(SqsCall.REQUEST, new String(body, StandardCharsets.UTF_8));
        parameters.put(SqsCall.REQUEST_ID, Long.toHexString(id));
        parameters.put("SecretId", scope.accessKey());
        NativeRequests.mark(action.name(), parameters);
        var host = Objects.requireNonNullElse(headers.get(HttpHeader.HOST), "");
        var isSecure =
                request.getConnectionMetaData().isSecure() || headers.contains(HttpHeader.X_FORWARDED_PROTO, "https");
        new SqsNames((isSecure ? "https://" : "http://") + host, scope.region()).addTo(parameters);
        return new AuthenticatedRequest(id, 0, action.name(), parameters, host, Duration.ZERO, false, input);
    }

    private static SqsAction actionOf(String target) {
        var action = BY_TARGET.get(target);
        if (action != null) {
            return action;
        }
        throw target.equals(PREFIX + "AddPermission") || target.equals(PREFIX + "RemovePermission")
                ? SqsError.UNSUPPORTED_OPERATION.explained(QueueSettings.NO_POLICIES)
                : SqsError.INVALID_ACTION.because(TARGET, target, "an action of SQS");
    }

    private static void write(long id, Reply reply, Response response, Callback callback) {
        var headers = response.getHeaders().put(JSON).put("x-amzn-RequestId", Long.toString(id));
        var members = reply.members();
        if (reply.outcome() != CmqError.SUCCESS && reply.outcome() != CmqError.NO_MESSAGE) {
            var error = SqsError.of(reply.details());
            response.setStatus(error.status());
            headers.put("x-amzn-query-error", error.code() + (error.isSenderFault() ? ";Sender" : ";Receiver"));
            members = Map.of("__type", error.type(), "message", SqsError.messageOf(reply.details()));
        }
        var json = JsonValues.bytes(members);
        headers.put(HttpHeader.CONTENT_LENGTH, json.length);
        response.write(true, ByteBuffer.wrap(json), callback);
    }
}
