/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.definitions;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.core.json.JsonWriteFeature;
import com.fasterxml.jackson.core.util.DefaultIndenter;
import com.fasterxml.jackson.core.util.DefaultPrettyPrinter;
import com.fasterxml.jackson.core.util.Separators;
import io.quorummq.core.ConfigurationException;
import io.quorummq.core.json.Json;
import java.io.CharConversionException;
import java.io.IOException;
import java.io.StringWriter;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Reads and writes definitions as JSON. Equal definitions always produce identical bytes, so that the file can be kept
 * under version control.
 */
public final class DefinitionsFile {
    private static final String FORMAT_MEMBER = "format";
    private static final int FORMAT = 1;
    private static final JsonFactory JSON = JsonFactory.builder()
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .enable(JsonReadFeature.ALLOW_JAVA_COMMENTS, JsonReadFeature.ALLOW_TRAILING_COMMA)
            .enable(JsonWriteFeature.ESCAPE_NON_ASCII)
            .build();

    private final Definitions definitions = new Definitions();
    private final DefinitionErrors faults = new DefinitionErrors();

    private DefinitionsFile() {}

    /** Serializes the definitions as ASCII, which is unaffected by the locale. */
    public static String text(Definitions definitions) throws IOException {
        var members = new LinkedHashMap<String, Object>();
        members.put(FORMAT_MEMBER, FORMAT);
        if (definitions.isOfTenants()) {
            members.put(
                    DefinitionSection.TENANTS.plural(),
                    definitions.all(DefinitionSection.TENANTS).stream()
                            .map(tenant -> {
                                var entry = new LinkedHashMap<>(tenant.members());
                                entry.putAll(lists(definitions.of(tenant)));
                                return entry;
                            })
                            .toList());
        } else {
            members.putAll(lists(definitions));
        }
        var text = new StringWriter();
        try (var json = JSON.createGenerator(text)) {
            var separators = Separators.createDefaultInstance()
                    .withObjectFieldValueSpacing(Separators.Spacing.AFTER)
                    .withArrayEmptySeparator("");
            json.setPrettyPrinter(
                    new DefaultPrettyPrinter(separators).withArrayIndenter(DefaultIndenter.SYSTEM_LINEFEED_INSTANCE));
            Json.write(json, members);
        }
        return text + "\n";
    }

    private static Map<String, Object> lists(Definitions objects) {
        var lists = new LinkedHashMap<String, Object>();
        for (var section : DefinitionSection.OF_A_TENANT) {
            if (objects.has(section)) {
                lists.put(
                        section.plural(),
                        objects.all(section).stream().map(Definition::members).toList());
            }
        }
        return lists;
    }

    /**
     * Parses a definitions file. Throws a {@link ConfigurationException} that lists each error with its line number.
     */
    public static Definitions parse(byte[] bytes) throws IOException {
        var file = new DefinitionsFile();
        try (var json = JSON.createParser(bytes)) {
            file.read(json);
        } catch (CharConversionException e) {
            throw new ConfigurationException("nothing was imported: " + e.getMessage(), e);
        } catch (JsonProcessingException e) {
            // Do not echo an unquoted token, because it may be a secret key.
            var why = e.getOriginalMessage()
                    .replaceFirst("^(Unrecognized|Non-standard) token .*", "unquoted text")
                    .replaceFirst("^Invalid UTF-8 .*", "not valid UTF-8 text: save it as UTF-8")
                    .replaceFirst(" \\([^(]*\\[Source: .*", "");
            file.faults.add(e.getLocation() == null ? 1 : e.getLocation().getLineNr(), why);
        }
        file.faults.requireNone();
        return file.definitions;
    }

    private void read(JsonParser json) throws IOException {
        require(
                json.nextToken() == JsonToken.START_OBJECT,
                json,
                "expected a JSON object as written by 'quorummq definitions export'");
        var hasFormat = false;
        for (var name = json.nextFieldName(); name != null; name = json.nextFieldName()) {
            json.nextToken();
            if (name.equals(FORMAT_MEMBER)) {
                require(
                        json.getText().matches(FORMAT + "(\\.0)?"),
                        json,
                        "format=" + json.getText() + " is not supported; this version reads format " + FORMAT);
                hasFormat = true;
            } else {
                readSection(name, json);
            }
        }
        require(hasFormat, json, "\"format\": " + FORMAT + " is missing");
        require(
                !definitions.isOfTenants()
                        || DefinitionSection.OF_A_TENANT.stream().noneMatch(definitions::has),
                json,
                "a file with tenants has no other lists; move them into the tenant default");
        require(json.nextToken() == null, json, "unexpected content after the JSON object");
    }

    private void readSection(String name, JsonParser json) throws IOException {
        var section = find(name, List.of(DefinitionSection.values()));
        if (section.isPresent()) {
            readList(section.get(), definitions, json);
        } else {
            faults.add(
                    json.currentTokenLocation().getLineNr(),
                    "unknown member '" + name + "'; allowed: format, queues, topics, subscriptions, users, tenants");
            json.skipChildren();
        }
    }

    private static Optional<DefinitionSection> find(String name, List<DefinitionSection> allowed) {
        return allowed.stream().filter(one -> one.plural().equals(name)).findFirst();
    }

    private void readList(DefinitionSection section, Definitions into, JsonParser json) throws IOException {
        require(json.currentToken() == JsonToken.START_ARRAY, json, section.plural() + " is not a list");
        into.open(section);
        while (json.nextToken() != JsonToken.END_ARRAY) {
            require(
                    json.currentToken() == JsonToken.START_OBJECT,
                    json,
                    "one of the " + section.plural() + " is not an object");
            var line = json.currentTokenLocation().getLineNr();
            try {
                var earlier = section == DefinitionSection.TENANTS
                        ? readTenant(line, json)
                        : into.put(new Definition(section, line, Json.object(json)));
                earlier.ifPresent(first -> faults.add(line, first + " is already defined on line " + first.line()));
            } catch (IllegalArgumentException e) {
                faults.add(line, e.getMessage());
            }
        }
    }

    /** Adds a tenant, and returns an earlier one of the same name. */
    private Optional<Definition> readTenant(int line, JsonParser json) throws IOException {
        var members = new LinkedHashMap<String, Object>();
        var objects = new Definitions();
        for (var name = json.nextFieldName(); name != null; name = json.nextFieldName()) {
            var token = json.nextToken();
            var section = find(name, DefinitionSection.OF_A_TENANT);
            if (section.isPresent()) {
                readList(section.get(), objects, json);
            } else {
                members.put(name, token.isNumeric() ? json.getNumberValue() : json.getValueAsString(""));
                json.skipChildren();
            }
        }
        return definitions.put(new Definition(DefinitionSection.TENANTS, line, members), objects);
    }

    private static void require(boolean isSo, JsonParser json, String otherwise) throws JsonParseException {
        if (!isSo) {
            throw new JsonParseException(json, otherwise);
        }
    }
}
