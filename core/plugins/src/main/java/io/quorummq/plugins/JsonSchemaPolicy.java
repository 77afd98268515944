/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.plugins;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.networknt.schema.OutputFormat;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaLocation;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SpecificationVersion;
import io.quorummq.plugin.IncomingMessage;
import io.quorummq.plugin.MessagePolicy;
import io.quorummq.plugin.MessageRejectedException;
import io.quorummq.plugin.PluginContext;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Rejects messages whose body does not match a JSON Schema. Each setting has an address as its key and a schema file as
 * its value. A key that ends with {@code #} stands for all addresses that start with the rest; the first matching setting applies.
 */
public final class JsonSchemaPolicy implements MessagePolicy {
    /** A body with a repeated member could mean one thing here and another to its consumer. */
    private static final ObjectMapper JSON = JsonMapper.builder()
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
            .build();

    /** Java would fetch a file URL that has a host over FTP. The validator reads json-schema.org from its own jar. */
    private static final String LOCAL_LOCATION = "(file:(/|///)|classpath:/?)[^/].*|https?://json-schema\\.org/.*";

    private final List<Rule> rules = new ArrayList<>();

    private record Rule(String key, Schema schema) {
        boolean matches(String address) {
            return key.endsWith("#") ? address.regionMatches(0, key, 0, key.length() - 1) : address.equals(key);
        }
    }

    /** Creates a policy that accepts everything until it is configured. */
    public JsonSchemaPolicy() {}

    @Override
    public void configure(PluginContext context) {
        for (var setting : context.settings().entrySet()) {
            var file = context.home().resolve(setting.getValue());
            try {
                rules.add(new Rule(setting.getKey(), read(file)));
            } catch (IOException | RuntimeException e) {
                var reason = e instanceof JsonProcessingException syntax
                        ? syntax.getOriginalMessage()
                        : Files.exists(file) ? e.getMessage() : "no such file";
                throw new IllegalArgumentException(
                        "the schema " + file + " for " + setting.getKey() + " is not usable: " + reason, e);
            }
        }
    }

    private static Schema read(Path file) throws IOException {
        var registry = SchemaRegistry.withDefaultDialect(
                SpecificationVersion.DRAFT_2020_12,
                builder -> builder.schemaLoader(loader -> loader.fetchRemoteResources()
                        .allow(iri -> iri.toString().matches(LOCAL_LOCATION))));
        var json = JSON.readTree(Files.readAllBytes(file));
        if (!json.isObject() && !json.isBoolean()) {
            throw new IllegalArgumentException("it is not a JSON object");
        }
        var schema = registry.getSchema(SchemaLocation.of(file.toUri().toString()), json);
        var mistakes = registry.getSchema(
                        SchemaLocation.of(schema.getSchemaContext().getDialect().getId()))
                .validate(json);
        if (!mistakes.isEmpty()) {
            throw new IllegalArgumentException(mistakes.get(0).toString());
        }
        schema.initializeValidators();
        return schema;
    }

    @Override
    public void check(IncomingMessage message) throws MessageRejectedException {
        for (var rule : rules) {
            if (rule.matches(message.destination())) {
                var errors = rule.schema()
                        .validate(
                                parse(message.body()),
                                OutputFormat.DEFAULT,
                                (com.networknt.schema.ExecutionContext execution) ->
                                        execution.executionConfig(config -> config.failFast(true)
                                                .formatAssertionsEnabled(true)
                                                .locale(Locale.ROOT)));
                if (!errors.isEmpty()) {
                    var place = errors.get(0).getInstanceLocation().toString();
                    throw new MessageRejectedException((place.isEmpty() ? "" : place + ": ")
                            + errors.get(0).getMessage());
                }
                return;
            }
        }
    }

    private static JsonNode parse(byte[] body) throws MessageRejectedException {
        try {
            // Given bytes, the parser would also accept UTF-16.
            var json = JSON.readTree(
                    UTF_8.newDecoder().decode(ByteBuffer.wrap(body)).toString());
            if (json.isMissingNode()) {
                throw new MessageRejectedException("the body is not JSON: it is empty");
            }
            return json;
        } catch (IOException e) {
            throw new MessageRejectedException("the body is not JSON: "
                    + (e instanceof JsonProcessingException syntax
                            ? syntax.getOriginalMessage()
                            : "it is not UTF-8 text"));
        }
    }
}
