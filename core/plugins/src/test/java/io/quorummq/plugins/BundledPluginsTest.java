/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.plugins;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorummq.plugin.AddressSyntax;
import io.quorummq.plugin.BrokerEvent;
import io.quorummq.plugin.BrokerPlugin;
import io.quorummq.plugin.IncomingMessage;
import io.quorummq.plugin.MessageRejectedException;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the bundled plugins without a broker. */
final class BundledPluginsTest {
    @TempDir
    Path home;

    /** Implements an interface of the API by the names of its methods. */
    private static <T> T stub(Class<T> type, Map<String, Object> results) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(),
                new Class<?>[] {type},
                (proxy, method, arguments) -> results.get(method.getName())));
    }

    private <P extends BrokerPlugin> P configured(P plugin, Map<String, String> settings) throws Exception {
        plugin.configure(new FakePluginContext(home, settings, AddressSyntax.DEFAULT));
        return plugin;
    }

    static IncomingMessage message(String destination, String body) {
        return stub(IncomingMessage.class, Map.of("destination", destination, "body", body.getBytes(UTF_8)));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            {}                    | required property 'id' not found
            {"id": "7"}           | /id: string found, integer expected
            {"id": "7", "id": 7}  | Duplicate field 'id'
            {"id": 7} {}          | Trailing token
            plain text            | the body is not JSON
            ``                    | it is empty
            """)
    void schemaRejectsWithTheReasonOnlyAtItsAddresses(String body, String reason) throws Exception {
        Files.writeString(home.resolve("id.json"), "{\"type\": \"integer\"}");
        Files.writeString(
                home.resolve("order.json"),
                "\uFEFF{\"required\": [\"id\"], \"properties\": {\"id\": {\"$ref\": \"id.json\"}}}");
        var policy = configured(new JsonSchemaPolicy(), Map.of("acme.#", "order.json"));

        policy.check(message("acme.orders", "{\"id\": 7}"));
        policy.check(message("acmeorders", body));
        assertThatThrownBy(() -> policy.check(message("acme.orders", body)))
                .isInstanceOf(MessageRejectedException.class)
                .hasMessageContaining(reason);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "{",
                "[]",
                "{\"type\": \"text\"}",
                "{\"$ref\": \"missing.json\"}",
                "{\"$ref\": \"http://127.0.0.1:1/order.json\"}"
            })
    void unusableSchemaIsFoundByConfigure(String schema) throws IOException {
        Files.writeString(home.resolve("order.json"), schema);

        assertThatThrownBy(() -> configured(new JsonSchemaPolicy(), Map.of("orders", "order.json")))
                .hasMessageContaining("order.json for orders is not usable")
                .hasMessageNotContaining("refused");
    }

    @Test
    void fileUrlWithAHostIsNotRead() throws IOException {
        var other = Files.writeString(home.resolve("any.json"), "true").toUri().getRawPath();
        Files.writeString(home.resolve("order.json"), "{\"$ref\": \"file://localhost" + other + "\"}");

        assertThatThrownBy(() -> configured(new JsonSchemaPolicy(), Map.of("orders", "order.json")))
                .hasMessageContaining("is not allowed to be loaded");
    }

    @Test
    void bodyInUtf16IsNotJson() throws Exception {
        Files.writeString(home.resolve("any.json"), "true");
        var policy = configured(new JsonSchemaPolicy(), Map.of("#", "any.json"));
        var message = stub(
                IncomingMessage.class,
                Map.of("destination", "orders", "body", "{}".getBytes(StandardCharsets.UTF_16BE)));

        assertThatThrownBy(() -> policy.check(message)).hasMessageStartingWith("the body is not JSON");
    }

    @Test
    void eventLogEscapesNamesAndKeepsTwoFiles() throws Exception {
        var writer = configured(new EventLogWriter(), Map.of("directory", "events", "file-megabytes", "1"));
        assertThat(home).isEmptyDirectory();
        var event = stub(
                BrokerEvent.class,
                Map.of(
                        "type",
                        BrokerEvent.Type.QUEUE_CREATED,
                        "time",
                        Instant.EPOCH,
                        "tenant",
                        "default",
                        "destination",
                        "a\n\"b",
                        "queue",
                        "q".repeat(1000),
                        "messageId",
                        ""));

        writer.open();
        for (var i = 0; i < 3000; i++) {
            writer.onEvent(event);
        }
        writer.close();

        assertThat(home.resolve("events").toFile().list())
                .containsExactlyInAnyOrder("events-2.jsonl", "events-2.jsonl.1");
        assertThat(Files.size(home.resolve("events/events-2.jsonl.1"))).isBetween(1_000_000L, 1L << 20);
        assertThat(Files.readAllLines(home.resolve("events/events-2.jsonl")))
                .allMatch(line -> line.startsWith("{") && line.contains("\"a\\n\\\"b\""));
    }
}
