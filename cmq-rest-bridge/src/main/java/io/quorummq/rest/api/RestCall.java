/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.api;

import static io.quorummq.rest.api.Field.text;

import io.quorummq.core.CmqError;
import io.quorummq.core.CmqException;
import io.quorummq.core.Precondition;
import io.quorummq.core.Revision;
import io.quorummq.rest.action.NativeRequests;
import io.quorummq.rest.action.Reply;
import io.quorummq.rest.action.RevisionMember;
import io.quorummq.rest.action.SelectionActions;
import io.quorummq.rest.request.AuthenticatedRequest;
import io.quorummq.rest.request.RequestRouter;
import io.quorummq.rest.transport.CmqEndPoint;
import jakarta.ws.rs.container.ContainerRequestContext;
import jakarta.ws.rs.core.Response;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.http.HttpHeader;
import org.eclipse.jetty.http.HttpMethod;
import org.eclipse.jetty.server.Request;
import org.jspecify.annotations.Nullable;

/** One authenticated request of the REST API on its way to an action. Each resource method makes one such call. */
final class RestCall {
    static final Schema COMMON_QUERY = Schema.of(text("tenant"));

    private static final Map<String, String> PATH_PARAMETERS = Map.of(
            "queue",
            "queueName",
            "topic",
            "topicName",
            "subscription",
            "subscriptionName",
            "receiptHandle",
            "receiptHandle",
            "move",
            "moveId",
            "message",
            "msgId",
            "tenant",
            "tenantName",
            "user",
            "user");

    private final RequestRouter requests;
    private final Supplier<AdminAccess> access;
    private final long id;
    private final Request request;
    private final HttpFields.Mutable responseHeaders;
    private final byte[] body;
    private final ActionParameters parameters = new ActionParameters();
    private Map<String, Object> givenMembers = Map.of();
    private Map<String, @Nullable Object> members = Map.of();

    RestCall(
            RequestRouter requests,
            String account,
            Supplier<AdminAccess> access,
            Request request,
            HttpFields.Mutable responseHeaders,
            byte[] body) {
        this.requests = requests;
        this.access = access;
        this.id = requests.nextId();
        this.request = request;
        this.responseHeaders = responseHeaders;
        this.body = body;
        parameters.put("SecretId", account);
        parameters.rename("SecretId", "credential");
    }

    /** Starts a call that takes only the names in its path. */
    static RestCall of(ContainerRequestContext context) {
        return withQuery(context, Schema.NONE);
    }

    /** Starts a call that takes query parameters. */
    static RestCall withQuery(ContainerRequestContext context, Schema query) {
        return ofCluster(context, query.and(COMMON_QUERY), Schema.NONE, Schema.NONE);
    }

    /** Starts a call that takes a JSON object. */
    static RestCall withJson(ContainerRequestContext context, Schema members) {
        return withJson(context, members, Schema.NONE);
    }

    /** Starts a call that takes a JSON object, which may also be the resource as GET returns it. */
    static RestCall withJson(ContainerRequestContext context, Schema members, Schema resource) {
        return ofCluster(context, COMMON_QUERY, members, resource);
    }

    /** Works like {@link #of} for a call that does not act on behalf of a tenant. */
    static RestCall ofCluster(ContainerRequestContext context) {
        return ofCluster(context, Schema.NONE, Schema.NONE, Schema.NONE);
    }

    /** Starts a call that takes exactly these query parameters, without the one that selects a tenant. */
    static RestCall ofCluster(ContainerRequestContext context, Schema query, Schema members, Schema resource) {
        var call = start(context, query, members);
        RawMessage.rejectUnknownHeaders(call.request.getHeaders(), List.of());
        call.givenMembers = JsonBody.parse(call.body);
        call.members = members.writablePart(call.givenMembers, resource);
        call.parameters.addBody(members, call.members);
        return call;
    }

    /** Starts a call whose body and headers are a message. */
    static RestCall withRawMessage(ContainerRequestContext context, Schema query) {
        var call = start(context, query.and(COMMON_QUERY), Schema.NONE);
        RawMessage.read(call.request.getHeaders(), call.body, call.parameters);
        return call;
    }

    /** Starts a call whose body is passed to the action in Base64. */
    static RestCall withBytes(ContainerRequestContext context, Schema query, String parameter) {
        var call = start(context, query.and(COMMON_QUERY), Schema.NONE);
        RawMessage.rejectUnknownHeaders(call.request.getHeaders(), List.of());
        call.parameters.put(parameter, Base64.getUrlEncoder().withoutPadding().encodeToString(call.body));
        return call;
    }

    private static RestCall start(ContainerRequestContext context, Schema query, Schema members) {
        var call = (RestCall) context.getProperty(RestCall.class.getName());
        var path = context.getUriInfo().getPathParameters();
        PATH_PARAMETERS.forEach((name, parameter) -> {
            call.parameters.rename(parameter, name);
            if (path.containsKey(name)) {
                call.parameters.put(parameter, path.getFirst(name));
            }
        });
        var revisions = EntityTags.required(call.request);
        for (var i = 0; i < revisions.size(); i++) {
            call.parameters.put(Precondition.PARAMETER + "." + i, revisions.get(i));
        }
        call.parameters.rename(Precondition.PARAMETER, "If-Match");
        call.parameters.expect(query, members);
        call.parameters.addQuery(query, RequestTarget.query(call.request.getHttpURI()));
        return call;
    }

    /** Returns the validated members of the JSON body. */
    Map<String, @Nullable Object> members() {
        return members;
    }

    /** Rejects a body that was written back with another value for a member that cannot be changed. */
    void requireUnchanged(String member, String present) {
        if (!present.equals(givenMembers.getOrDefault(member, present))) {
            throw ProblemType.INVALID_REQUEST.because("The member " + member + " cannot be changed from " + present);
        }
    }

    /** Returns a name in the path or a parameter that the request must have. */
    String required(String parameter) {
        return Objects.requireNonNull(parameters.values().get(parameter));
    }

    Optional<String> optional(String parameter) {
        return Optional.ofNullable(parameters.values().get(parameter));
    }

    /** Performs an operation that only an administrator may request, and responds with its result or its problem. */
    CompletionStage<Response> administer(Function<AdminAccess, CompletionStage<Response>> operation) {
        return CompletableFuture.completedStage(access)
                .thenCompose(lazy -> operation.apply(lazy.get()))
                .exceptionally(failure -> respond(AdminAccess.problemOf(failure)));
    }

    ActionParameters parameters() {
        return parameters;
    }

    HttpFields requestHeaders() {
        return request.getHeaders();
    }

    /** Returns headers that are sent exactly as given, whereas JAX-RS parses and rewrites some of its own. */
    HttpFields.Mutable responseHeaders() {
        return responseHeaders;
    }

    /** Sets a parameter of the action unless the client has given it. */
    RestCall byDefault(String parameter, String value) {
        parameters.values().putIfAbsent(parameter, value);
        return this;
    }

    /** Performs the action and responds with a status but no body. */
    CompletionStage<Response> perform(String action, int status) {
        return perform(action, members -> Response.status(status).build());
    }

    /** Performs the action and responds with the members that the schema selects. */
    CompletionStage<Response> perform(String action, int status, Schema response) {
        return perform(action, members -> json(status, response.select(members)));
    }

    /** Performs the action and builds the response from the members of a successful reply. */
    CompletionStage<Response> perform(String action, Function<Map<String, Object>, Response> response) {
        return performAccepting(action, reply -> false, response);
    }

    /** Works like {@link #perform(String, Function)}, but also treats some errors of the action as success. */
    CompletionStage<Response> performAccepting(
            String action, Predicate<Reply> isAccepted, Function<Map<String, Object>, Response> response) {
        return execute(action)
                .thenApply(reply -> reply.outcome() == CmqError.SUCCESS || isAccepted.test(reply)
                        ? tagged(reply.members(), () -> response.apply(reply.members()))
                        : respond(problemOf(reply)));
    }

    /** Responds with the entity tag of the object that the members describe, if it has one. */
    Response tagged(Map<String, Object> object, Supplier<Response> response) {
        // The action of a change has checked the precondition itself.
        var isRead = HttpMethod.GET.is(request.getMethod()) || HttpMethod.HEAD.is(request.getMethod());
        if (isRead && object.get(RevisionMember.NAME) instanceof String revision) {
            try {
                new Precondition(EntityTags.required(request)).check(new Revision(revision));
            } catch (CmqException mismatch) {
                return respond(problemOf(Reply.error(mismatch)));
            }
        }
        EntityTags.write(object, responseHeaders);
        return response.get();
    }

    Problem problemOf(Reply error) {
        return ActionErrors.toProblem(error, parameters.restNames());
    }

    CompletionStage<Reply> execute(String action) {
        NativeRequests.mark(action, parameters.values());
        var name = SelectionActions.nameOf(action, parameters.values());
        var connection =
                CmqEndPoint.of(request.getConnectionMetaData().getConnection().getEndPoint());
        var host = Objects.requireNonNullElse(request.getHeaders().get(HttpHeader.HOST), "");
        return requests.handleDecoded(
                id, connection, () -> new AuthenticatedRequest(id, 0, name, parameters.values(), host));
    }

    Response respond(Problem problem) {
        return problem.toResponse(id);
    }

    static Response json(int status, Map<String, ?> members) {
        return Response.status(status)
                .entity(JsonBody.toLine(members))
                .type("application/json")
                .build();
    }
}
