/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.plugins;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.networknt.schema.AbsoluteIri;
import com.networknt.schema.InputFormat;
import com.networknt.schema.SchemaException;
import com.networknt.schema.resource.InputStreamSource;
import com.networknt.schema.resource.SchemaLoader;
import com.networknt.schema.serialization.NodeReader;
import com.networknt.schema.utils.AbsoluteIris;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;

/** Reads a schema and the files that it refers to, and knows the line of each value. It never uses the network. */
final class SchemaFiles extends SchemaLoader implements NodeReader {
    /** The validator reads these from its own jar. */
    private static final Pattern BUILT_IN = Pattern.compile("classpath:/?[^/].*|https?://json-schema\\.org/.*");

    private static final Pattern LOCAL = Pattern.compile("file:(/|///)[^/].*");

    private final Path main;
    private final Consumer<String> warnings;
    private final Map<Path, Document> documents = new LinkedHashMap<>();
    private final IdentityHashMap<JsonNode, UnaryOperator<String>> placesOfMembers = new IdentityHashMap<>();

    /**
     * One file, with its lines by JSON pointer.
     *
     * @param rounded the content with doubles, for the meta-schema, whose standard keywords truncate large decimals
     */
    record Document(String name, JsonNode json, JsonNode rounded, Map<String, Integer> lines) {
        String placeOf(String pointer) {
            return name + " line " + lines.getOrDefault(pointer, 1);
        }
    }

    SchemaFiles(Path main, Consumer<String> warnings) {
        super(List.of(), List.of());
        this.main = main;
        this.warnings = warnings;
    }

    synchronized List<Document> documents() {
        return List.copyOf(documents.values());
    }

    synchronized Optional<String> placeOf(JsonNode object, String member) {
        return Optional.ofNullable(placesOfMembers.get(object)).map(locations -> locations.apply(member));
    }

    synchronized Document read(Path file) {
        return documents.computeIfAbsent(file, this::parse);
    }

    private Document parse(Path file) {
        // Clients see this name, so it does not reveal the instance directory.
        var name = main.resolveSibling("").relativize(file).toString();
        try {
            var bytes = Files.readAllBytes(file);
            var rounded = ExactJson.LENIENT
                    .reader()
                    .without(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS)
                    .readTree(bytes);
            var document = new Document(name, ExactJson.LENIENT.readTree(bytes), rounded, new HashMap<>());
            try {
                ExactJson.STRICT.readTree(bytes);
            } catch (JsonProcessingException ambiguous) {
                if (file.equals(main)) {
                    throw ambiguous;
                }
                warnings.accept(syntaxError(name, ambiguous).getMessage());
            }
            index(document, bytes);
            return document;
        } catch (JsonProcessingException e) {
            throw syntaxError(name, e);
        } catch (IOException e) {
            throw new SchemaException(name + ": " + (e instanceof NoSuchFileException ? "no such file" : e.toString()));
        }
    }

    private static SchemaFileException syntaxError(String name, JsonProcessingException failure) {
        var location = failure.getLocation();
        return new SchemaFileException(
                location == null ? name : name + " line " + location.getLineNr(), failure.getOriginalMessage());
    }

    private void index(Document document, byte[] bytes) throws IOException {
        try (var parser = ExactJson.LENIENT.createParser(bytes)) {
            while (parser.nextToken() != null && !parser.getParsingContext().inRoot()) {
                var pointer = parser.getParsingContext().pathAsPointer();
                document.lines()
                        .putIfAbsent(
                                pointer.toString(),
                                parser.currentTokenLocation().getLineNr());
                if (parser.hasToken(JsonToken.START_OBJECT)) {
                    placesOfMembers.put(
                            document.json().at(pointer),
                            member -> document.placeOf(
                                    pointer.appendProperty(member).toString()));
                }
            }
        }
    }

    @Override
    public InputStreamSource getSchemaResource(AbsoluteIri iri) {
        if (BUILT_IN.matcher(iri.toString()).matches()) {
            return super.getSchemaResource(iri);
        }
        var uri = URI.create(AbsoluteIris.toUri(iri));
        var document = read(LOCAL.matcher(iri.toString()).matches() ? Path.of(uri.getPath()) : localCopyOf(uri));
        return () -> new ParsedStream(document.json());
    }

    /** Finds the file that lies to a known file as the URL lies to the {@code $id} of that file. */
    private synchronized Path localCopyOf(URI url) {
        for (var known : documents.entrySet()) {
            var json = known.getValue().json();
            var id = json.path(json.has("$id") ? "$id" : "id").asText();
            if (id.startsWith(url.getScheme() + "://" + url.getRawAuthority() + "/")) {
                var directory = Path.of(URI.create(AbsoluteIris.toUri(AbsoluteIri.of(id)))
                        .resolve(".")
                        .getPath());
                for (var extension : List.of("", ".json")) {
                    var file = known.getKey()
                            .resolveSibling(directory.relativize(Path.of("/", url.getPath() + extension)));
                    if (Files.isRegularFile(file)) {
                        return file.normalize();
                    }
                }
            }
        }
        throw new SchemaException(url
                + " is not allowed to be loaded from the network, and no file relative to the schema has that name");
    }

    @Override
    public JsonNode readTree(String content, InputFormat format) throws IOException {
        return ExactJson.LENIENT.readTree(content);
    }

    @Override
    public JsonNode readTree(InputStream content, InputFormat format) throws IOException {
        return content instanceof ParsedStream parsed ? parsed.json : ExactJson.LENIENT.readTree(content);
    }

    /** Carries a tree whose lines are known through the validator, which passes only a stream from loader to reader. */
    private static final class ParsedStream extends ByteArrayInputStream {
        private final JsonNode json;

        ParsedStream(JsonNode json) {
            super(new byte[0]);
            this.json = json;
        }
    }
}
