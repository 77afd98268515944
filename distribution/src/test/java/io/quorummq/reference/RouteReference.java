/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.reference;

import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.toList;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.quorummq.rest.api.RestApi;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/** Renders the reference of the REST API from its OpenAPI document. */
final class RouteReference {
    /** OpenAPI requires a description for each response, even if the status says everything. */
    private static final Set<String> EMPTY_DESCRIPTIONS =
            Set.of("Success.", "Created.", "Done.", "Deleted.", "Changed.");

    private final JsonNode document;
    private final List<Route> routes = new ArrayList<>();
    /** The most common meaning of each parameter, which is described once. */
    private final List<JsonNode> shared;

    private record Route(String method, String path, JsonNode operation) {}

    RouteReference() throws IOException {
        try (var in = RestApi.class.getResourceAsStream("openapi.json")) {
            document = new ObjectMapper().readTree(in);
        }
        document.get("paths")
                .forEachEntry((path, methods) -> methods.forEachEntry((method, operation) -> {
                    if (operation.has("operationId")) {
                        routes.add(new Route(method.toUpperCase(Locale.ROOT), path, operation));
                    }
                }));
        var uses = routes.stream().flatMap(this::parameters).collect(groupingBy(parameter -> parameter, counting()));
        shared = uses.keySet().stream().collect(groupingBy(RouteReference::name)).values().stream()
                .map(variants -> variants.stream()
                        .max(Comparator.<JsonNode, Long>comparing(uses::get).thenComparing(JsonNode::toString))
                        .orElseThrow())
                .sorted(Comparator.comparing(RouteReference::name, String.CASE_INSENSITIVE_ORDER))
                .toList();
    }

    Map<String, String> sections() {
        return Map.of("routes", routes(), "parameters", parameters(), "headers", headers(), "objects", objects());
    }

    private String routes() {
        var byTag = routes.stream()
                .collect(groupingBy(route -> route.operation().at("/tags/0").asText(), LinkedHashMap::new, toList()));
        return byTag.entrySet().stream()
                .map(tag -> "### " + words(tag.getKey()) + "\n\n"
                        + Markdown.table(
                                List.of("Request", "Description", "Parameters", "Body", "Response"),
                                tag.getValue().stream().map(this::row).toList()))
                .collect(joining("\n"));
    }

    private List<String> row(Route route) {
        var operation = route.operation();
        return List.of(
                Markdown.code(route.method() + " " + route.path()),
                join(Markdown.sentence(operation.path("summary").asText()), description(operation)),
                parameters(route)
                        .map(parameter -> Markdown.code(name(parameter))
                                + (parameter.path("required").asBoolean() ? " (required)" : "")
                                + (shared.contains(parameter) ? "" : " (" + meaning(parameter) + ")"))
                        .collect(joining(", ")),
                content(operation.path("requestBody")),
                operation
                        .get("responses")
                        .propertyStream()
                        .filter(response -> !response.getKey().equals("default"))
                        .map(response -> join(response.getKey(), content(response.getValue())))
                        .collect(joining(" ")));
    }

    private String parameters() {
        return Markdown.table(
                List.of("Name", "In", "Description"),
                shared.stream()
                        .map(parameter -> List.of(
                                Markdown.code(name(parameter)),
                                parameter.get("in").asText(),
                                meaning(parameter)))
                        .toList());
    }

    private String headers() {
        return Markdown.table(
                List.of("Header", "Description"),
                routes.stream()
                        .flatMap(route -> route.operation().get("responses").valueStream())
                        .flatMap(response -> response.path("headers").propertyStream())
                        .map(header -> List.of(Markdown.code(header.getKey()), description(resolve(header.getValue()))))
                        .distinct()
                        .toList());
    }

    private String objects() {
        return document.at("/components/schemas")
                .propertyStream()
                .sorted(Map.Entry.comparingByKey())
                .map(schema -> object(schema.getKey(), schema.getValue()))
                .collect(joining("\n"));
    }

    private static String object(String name, JsonNode schema) {
        var required =
                schema.path("required").valueStream().map(JsonNode::asText).toList();
        var members = schema.path("properties")
                .propertyStream()
                .map(member -> List.of(
                        Markdown.code(member.getKey()),
                        type(member.getValue()) + (required.contains(member.getKey()) ? ", required" : ""),
                        description(member.getValue())))
                .toList();
        var description = description(schema);
        return "### " + name + "\n\n" + (description.isEmpty() ? "" : description + "\n\n")
                + Markdown.table(List.of("Member", "Type", "Description"), members);
    }

    private Stream<JsonNode> parameters(Route route) {
        return route.operation().path("parameters").valueStream().map(this::resolve);
    }

    private JsonNode resolve(JsonNode node) {
        return node.has("$ref") ? document.at(node.get("$ref").asText().substring(1)) : node;
    }

    private static String content(JsonNode body) {
        var schema = body.at("/content/application~1json/schema");
        return join(schema.has("$ref") ? type(schema) : "", description(body));
    }

    private static String meaning(JsonNode parameter) {
        var type = type(parameter.get("schema"));
        return join(description(parameter), "Type: " + type + ".");
    }

    private static String type(JsonNode schema) {
        if (schema.has("$ref")) {
            var name = schema.get("$ref").asText().replaceFirst(".*/", "");
            return "[" + name + "](#" + name.toLowerCase(Locale.ROOT) + ")";
        }
        if (schema.has("enum")) {
            return schema.get("enum")
                    .valueStream()
                    .map(value -> Markdown.code(value.asText()))
                    .collect(joining(" or "));
        }
        var type = schema.has("items")
                ? "array of " + type(schema.get("items"))
                : schema.path("type").asText("any");
        return type
                + range(schema, "minimum", "maximum", "")
                + range(schema, "minItems", "maxItems", " items")
                + range(schema, "minLength", "maxLength", " characters")
                + (schema.path("nullable").asBoolean() ? " or `null`" : "");
    }

    private static String range(JsonNode schema, String min, String max, String unit) {
        if (schema.has(min) && schema.has(max)) {
            return " (" + schema.get(min) + " to " + schema.get(max) + unit + ")";
        }
        if (schema.has(min) || schema.has(max)) {
            return (schema.has(min) ? " (at least " + schema.get(min) : " (at most " + schema.get(max)) + unit + ")";
        }
        return "";
    }

    private static String name(JsonNode parameter) {
        return parameter.get("name").asText();
    }

    private static String description(JsonNode node) {
        var text = node.path("description").asText();
        return EMPTY_DESCRIPTIONS.contains(text) ? "" : Markdown.sentence(text);
    }

    /** Turns a tag such as {@code DeadLetters} into a heading. */
    private static String words(String tag) {
        return tag.charAt(0) + tag.substring(1).replaceAll("[A-Z]", " $0").toLowerCase(Locale.ROOT);
    }

    private static String join(String first, String second) {
        return (first + " " + second).strip();
    }
}
