/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.plugins;

import io.quorummq.plugin.IncomingMessage;
import io.quorummq.plugin.MessagePolicy;
import io.quorummq.plugin.MessageRejectedException;
import io.quorummq.plugin.PluginContext;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/**
 * Rejects messages whose body does not match a JSON Schema. Each rule is a setting with an address, which may have
 * wildcards, as its key and a schema file as its value. The first matching rule applies.
 */
public final class JsonSchemaPolicy implements MessagePolicy {
    private static final String ENFORCE_FORMATS = "quorummq.enforce-formats";
    private static final String ALLOW_EMPTY = "quorummq.allow-empty";

    private final List<Rule> rules = new ArrayList<>();
    private Consumer<String> log = warning -> {};
    private boolean allowsEmpty;

    private record Rule(
            AddressKey key, AddressKey lowercaseKey, BodySchema schema, LongConsumer calls, AtomicBoolean hasWarned) {}

    /** Creates a policy that accepts everything until it is configured. */
    public JsonSchemaPolicy() {}

    @Override
    public void configure(PluginContext context) {
        log = warning -> context.logger().log(System.Logger.Level.WARNING, warning);
        var settings = new LinkedHashMap<>(context.settings());
        var millis = Long.parseLong(take(settings, CpuBudget.SETTING, "1000", "[1-9][0-9]{1,5}", "10 to 999999"));
        var enforcesFormats =
                Boolean.parseBoolean(take(settings, ENFORCE_FORMATS, "true", "true|false", "true or false"));
        allowsEmpty = Boolean.parseBoolean(take(settings, ALLOW_EMPTY, "false", "true|false", "true or false"));
        var schemas = new HashMap<Path, BodySchema>();
        settings.forEach((key, name) -> {
            var file = context.home().resolve(name).toAbsolutePath();
            try {
                rules.add(new Rule(
                        new AddressKey(key, context.addressSyntax()),
                        new AddressKey(key.toLowerCase(Locale.ROOT), context.addressSyntax()),
                        schemas.computeIfAbsent(
                                file, any -> new BodySchema(file, enforcesFormats, millis, context::warn)),
                        context.ruleCounter(key),
                        new AtomicBoolean()));
            } catch (RuntimeException e) {
                throw new IllegalArgumentException(
                        "the schema " + file + " for " + key + " is not usable: " + e.getMessage(), e);
            }
        });
        var keys = rules.stream().map(Rule::key).toList();
        keys.forEach(key -> key.defect(keys).ifPresent(defect -> context.warn("the key " + key + " " + defect)));
        if (keys.isEmpty()) {
            context.warn("no property names a schema, so no message is checked");
        }
    }

    private static String take(
            Map<String, String> settings, String key, String fallback, String regex, String allowed) {
        var value = Objects.requireNonNullElse(settings.remove(key), fallback);
        if (!value.matches(regex)) {
            throw new IllegalArgumentException(key + " is " + value + "; allowed: " + allowed);
        }
        return value;
    }

    @Override
    public void check(IncomingMessage message) throws MessageRejectedException {
        for (var rule : rules) {
            if (rule.key().matches(message.destination())) {
                rule.calls().accept(1);
                var body = message.body();
                if (body.length > 0 || !allowsEmpty) {
                    rule.schema().validate(body);
                }
                return;
            }
        }
        warnOfLetterCase(message.destination());
    }

    /** The HTTP APIs find a queue in any letter case, so their users may not know how its address is spelled. */
    private void warnOfLetterCase(String unchecked) {
        var lowercase = unchecked.toLowerCase(Locale.ROOT);
        for (var rule : rules) {
            if (rule.lowercaseKey().matches(lowercase) && !rule.hasWarned().getAndSet(true)) {
                log.accept("Messages to '" + unchecked + "' are not checked, because the key " + rule.key()
                        + " differs in letter case");
            }
        }
    }
}
