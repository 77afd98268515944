/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.api;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.quorummq.core.credential.Credential;
import io.quorummq.core.memory.MemoryBudget;
import io.quorummq.core.queue.CmqQueueService;
import io.quorummq.core.queue.ShardLeader;
import io.quorummq.rest.http.CmqHttpServer;
import io.quorummq.rest.http.JsonResponseCodec;
import io.quorummq.rest.json.JsonValues;
import io.quorummq.rest.request.RequestRouter;
import io.quorummq.rest.transport.RestSettings;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.eclipse.jetty.http.HttpField;
import org.eclipse.jetty.http.HttpFields;
import org.glassfish.jersey.server.model.Resource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/**
 * Compares the served OpenAPI document with the resources, in both directions. The parameters and members that an
 * operation accepts are read from its errors. The server has no leader, so a valid request ends with status 503.
 */
final class OpenApiDocumentTest {
    private static final Map<String, Schema> RESPONSES = Map.ofEntries(
            Map.entry("Sent", MessageResource.SENT),
            Map.entry("BatchSent", MessageResource.BATCH_SENT),
            Map.entry("Received", MessageResource.RECEIVED),
            Map.entry("TailPage", TailResource.PAGE),
            Map.entry("Extended", LeaseResource.EXTENDED),
            Map.entry("BatchResult", LeaseResource.BATCH_RESULT),
            Map.entry("Queue", QueueResource.QUEUE),
            Map.entry("QueuePage", QueueResource.QUEUE_PAGE),
            Map.entry("RewindPreview", QueueResource.REWIND_PREVIEW),
            Map.entry("TracePage", TraceResource.TRACE_PAGE),
            Map.entry("DeadLetterGroupPage", DeadLetterResource.GROUP_PAGE),
            Map.entry("Browsed", DeadLetterResource.BROWSED),
            Map.entry("Imported", BacklogResource.IMPORTED),
            Map.entry("Move", DeadLetterResource.MOVE),
            Map.entry("QuarantinePage", QuarantineResource.PAGE),
            Map.entry("QuarantineChunk", QuarantineResource.CHUNK),
            Map.entry("QuarantineOutcome", QuarantineResource.OUTCOME),
            Map.entry("Tenant", TenantResource.SHOWN_TENANT),
            Map.entry("TenantPage", TenantResource.TENANT_PAGE),
            Map.entry("User", UserResource.USER),
            Map.entry("UserPage", UserResource.USER_PAGE),
            Map.entry("CreatedUser", UserResource.CREATED),
            Map.entry("KeyCheck", UserResource.KEY_CHECK),
            Map.entry("ConfigRevision", ClusterResource.REVISION),
            Map.entry("ConfigHistory", ClusterResource.HISTORY),
            Map.entry("ConfigReport", ClusterResource.REPORT),
            Map.entry("Topic", TopicResource.TOPIC),
            Map.entry("TopicPage", TopicResource.TOPIC_PAGE),
            Map.entry("Subscription", SubscriptionResource.SUBSCRIPTION),
            Map.entry("SubscriptionPage", SubscriptionResource.SUBSCRIPTION_PAGE));
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private static CmqHttpServer server;
    private static Map<String, Object> document;

    @BeforeAll
    static void start() throws Exception {
        var settings = RestSettings.of(Map.of("port", "0", "leader-wait-seconds", "0"), MemoryBudget.ofThisProcess());
        var leader = ShardLeader.singleNode(Optional::empty);
        var requests = new RequestRouter(
                settings.requests(),
                new CmqQueueService(leader::broker, settings.limits()),
                leader,
                new JsonResponseCodec(false),
                new Random(1),
                new SimpleMeterRegistry());
        server = new CmqHttpServer(
                settings,
                requests,
                id -> Optional.of(new Credential("a", "b").withRoles(List.of(Credential.ADMINISTRATOR))),
                InstantSource.system());
        server.start();
        var withoutLogin = HttpRequest.newBuilder(uri("/openapi.json")).build();
        document = JsonValues.parse(
                HTTP.send(withoutLogin, BodyHandlers.ofByteArray()).body());
    }

    @AfterAll
    static void stop() {
        server.close();
    }

    @Test
    void operationsAreTheResourceMethods() {
        var served = RestApi.resources().stream()
                .flatMap(resource -> Resource.from(resource.getClass()).getChildResources().stream())
                .flatMap(child -> child.getResourceMethods().stream()
                        .map(method -> method.getHttpMethod() + " /" + child.getPath() + " "
                                + method.getInvocable().getHandlingMethod().getName()));

        assertThat(served)
                .containsExactlyInAnyOrderElementsOf(operations().stream()
                        .map(it -> it.method() + " " + it.path() + " "
                                + it.description().get("operationId"))
                        .toList());
    }

    @Test
    void parametersAreThoseThatTheResourcesAccept() throws Exception {
        for (var operation : operations()) {
            if (operation.path().equals("/openapi.json")) {
                continue;
            }
            var required = operation.parameters("query").stream()
                    .filter(parameter -> parameter.containsKey("required"))
                    .map(parameter -> parameter.get("name") + "=1")
                    .collect(Collectors.joining("&"));

            assertThat(Pattern.compile("\\{(\\w+)}")
                            .matcher(operation.path())
                            .results()
                            .map(name -> name.group(1)))
                    .containsExactlyElementsOf(operation.names("path"));
            assertThat(allowed(detail(operation, "unknown=1", "")))
                    .as("query of %s", operation.path())
                    .containsExactlyInAnyOrderElementsOf(operation.names("query"));
            assertThat(allowed(detail(operation, required, "x", "QMQ-Unknown", "1")))
                    .as("headers of %s", operation.path())
                    .containsExactlyInAnyOrderElementsOf(operation.names("header").stream()
                            .filter(name -> name.startsWith("QMQ-"))
                            .toList());
            if (!operation.description().containsKey("requestBody")) {
                assertThat(allowed(detail(operation, required, "{\"unknown\":1}")))
                        .as("body of %s", operation.path())
                        .isEmpty();
            }
        }
    }

    @Test
    void requestMembersAreThoseThatTheResourcesAccept() throws Exception {
        for (var operation : operations()) {
            var schema = at(operation.description(), "requestBody", "content", "application/json", "schema");
            if (!schema.isEmpty()) {
                assertThat(detail(operation, "", json(example(schema))))
                        .containsAnyOf("no leader", "not a node of a cluster");
                checkRequestObject(operation, schema, object -> object);
            }
        }
    }

    /** Checks one object of a request, which the given function embeds into an otherwise valid body. */
    private static void checkRequestObject(
            Operation operation, Map<String, Object> schema, Function<Object, Object> inBody) throws Exception {
        var members = at(schema, "properties");
        assertThat(allowed(detail(operation, "", json(inBody.apply(with(schema, "unknown", 1))))))
                .as("members in %s %s", operation.method(), operation.path())
                .containsExactlyInAnyOrderElementsOf(members.keySet());
        for (var name : members.keySet()) {
            var member = at(members, name);
            var wrong = member.get("type").equals("boolean") ? "text" : (Object) true;
            assertThat(detail(operation, "", json(inBody.apply(with(schema, name, wrong)))))
                    .contains(name + "=")
                    .endsWith("allowed: " + typeOf(member).description() + ")");
            if (requiredOf(schema).contains(name)) {
                var without = with(schema, name, "");
                without.remove(name);
                assertThat(detail(operation, "", json(inBody.apply(without)))).contains("missing", name);
            }
            if (typeOf(member) == Field.Type.OBJECT) {
                checkRequestObject(operation, member, object -> inBody.apply(with(schema, name, object)));
            } else if (typeOf(member) == Field.Type.OBJECTS) {
                checkRequestObject(
                        operation, at(member, "items"), object -> inBody.apply(with(schema, name, List.of(object))));
            }
        }
    }

    @Test
    void responseMembersAreThoseThatTheResourcesSelect() {
        var documented = new HashSet<String>();
        for (var operation : operations()) {
            for (var status : at(operation.description(), "responses").keySet()) {
                var content = at(operation.description(), "responses", status, "content", "application/json");
                if (content.get("schema") instanceof Map<?, ?> schema && schema.get("$ref") instanceof String name) {
                    documented.add(name.substring(name.lastIndexOf('/') + 1));
                }
            }
        }

        assertThat(documented).isEqualTo(RESPONSES.keySet());
        RESPONSES.forEach(
                (name, schema) -> checkResponse(at(document, "components", "schemas", name), schema.fields()));
        assertThat(at(document, "components", "schemas", "Problem", "properties")
                        .keySet())
                .isEqualTo(JsonValues.parse(ProblemType.NOT_FOUND.because("x").body(1))
                        .keySet());
    }

    private static void checkResponse(Map<String, Object> schema, List<Field> fields) {
        assertThat(at(schema, "properties").keySet())
                .containsExactlyInAnyOrderElementsOf(
                        fields.stream().map(Field::name).toList());
        for (var field : fields) {
            var member = at(schema, "properties", field.name());
            assertThat(typeOf(member)).as(field.name()).isEqualTo(field.type());
            assertThat(requiredOf(schema).contains(field.name()))
                    .as("%s is required", field.name())
                    .isEqualTo(field.presence() == Field.Presence.REQUIRED);
            if (!field.members().isEmpty()) {
                checkResponse(field.type() == Field.Type.OBJECTS ? at(member, "items") : member, field.members());
            }
        }
    }

    @Test
    void headersOfARawReceiveAreDocumented() {
        var message = new HashMap<String, Object>();
        MessageResource.RECEIVED.fields().get(0).members().forEach(field -> message.put(field.actionName(), "1"));
        message.putAll(Map.of(
                "properties",
                Map.of("small", 1, "large", "x".repeat(20_000)),
                "propertyTypes",
                Map.of("small", "long"),
                "traceparent",
                "00-" + "1".repeat(32) + "-" + "1".repeat(16) + "-01",
                "tracestate",
                "a=b"));
        var headers = HttpFields.build();

        RawMessage.write(message, headers);

        assertThat(headers.stream().map(HttpField::getName).filter(name -> !name.startsWith("Content-")))
                .containsExactlyInAnyOrderElementsOf(
                        at(document, "paths", "/queues/{queue}/receive-raw", "post", "responses", "200", "headers")
                                .keySet());
    }

    private static Field.Type typeOf(Map<String, Object> schema) {
        return switch ((String) schema.get("type")) {
            case "string" -> Field.Type.TEXT;
            case "integer" -> Field.Type.INTEGER;
            case "number" -> Field.Type.NUMBER;
            case "boolean" -> Field.Type.FLAG;
            case "array" -> typeOf(at(schema, "items")) == Field.Type.TEXT ? Field.Type.TEXTS : Field.Type.OBJECTS;
            default -> schema.containsKey("properties") ? Field.Type.OBJECT : Field.Type.FREE_OBJECT;
        };
    }

    /** Returns a value that has only the required members. */
    private static Object example(Map<String, Object> schema) {
        return switch (typeOf(schema)) {
            case TEXTS, OBJECTS -> List.of(example(at(schema, "items")));
            case OBJECT ->
                requiredOf(schema).stream()
                        .collect(Collectors.toMap(
                                name -> name, name -> example(at(schema, "properties", (String) name))));
            case INTEGER, NUMBER -> 1;
            default -> "1";
        };
    }

    private static Map<Object, Object> with(Map<String, Object> schema, String member, Object value) {
        var object = new HashMap<Object, Object>((Map<?, ?>) example(schema));
        object.put(member, value);
        return object;
    }

    private static List<?> requiredOf(Map<String, Object> schema) {
        return (List<?>) schema.getOrDefault("required", List.of());
    }

    @SuppressWarnings("unchecked")
    private static String json(Object object) {
        return new String(JsonValues.bytes((Map<String, ?>) object), UTF_8);
    }

    /** Returns the object at a path of member names, following references. A missing object is empty. */
    @SuppressWarnings("unchecked")
    private static Map<String, Object> at(Map<String, Object> start, String... names) {
        var object = start.get("$ref") instanceof String reference
                ? at(document, reference.substring(2).split("/"))
                : start;
        return names.length == 0
                ? object
                : at(
                        (Map<String, Object>) object.getOrDefault(names[0], Map.of()),
                        Arrays.copyOfRange(names, 1, names.length));
    }

    private static List<String> allowed(String detail) {
        assertThat(detail).startsWith("Unknown ");
        var names = detail.substring(detail.indexOf("(allowed: ") + "(allowed: ".length(), detail.length() - 1);
        return names.equals("none") ? List.of() : List.of(names.split(", "));
    }

    private static String detail(Operation operation, String query, String body, String... headers) throws Exception {
        var request = HttpRequest.newBuilder(uri(operation.path().replaceAll("\\{\\w+}", "x") + "?" + query))
                .method(operation.method(), BodyPublishers.ofString(body))
                .header("Authorization", "Basic " + Base64.getEncoder().encodeToString("a:b".getBytes(UTF_8)));
        if (headers.length > 0) {
            request.headers(headers);
        }
        return (String) JsonValues.parse(
                        HTTP.send(request.build(), BodyHandlers.ofByteArray()).body())
                .get("detail");
    }

    private static URI uri(String path) {
        return URI.create("http://" + server.endpoints().get(0).getAuthority() + RestApi.ROOT + path);
    }

    private static List<Operation> operations() {
        var operations = new ArrayList<Operation>();
        for (var path : at(document, "paths").keySet()) {
            for (var method : at(document, "paths", path).keySet()) {
                if (!method.equals("parameters")) {
                    operations.add(
                            new Operation(method.toUpperCase(Locale.ROOT), path, at(document, "paths", path, method)));
                }
            }
        }
        return operations;
    }

    private record Operation(String method, String path, Map<String, Object> description) {
        List<Map<String, Object>> parameters(String location) {
            return Stream.of(at(document, "paths", path), description)
                    .flatMap(owner -> JsonValues.objects(owner, "parameters").stream())
                    .map(parameter -> at(parameter))
                    .filter(parameter -> parameter.get("in").equals(location))
                    .toList();
        }

        List<String> names(String location) {
            return parameters(location).stream()
                    .map(parameter -> (String) parameter.get("name"))
                    .toList();
        }
    }
}
