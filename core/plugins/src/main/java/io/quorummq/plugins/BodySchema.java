/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.plugins;

import com.networknt.schema.ExecutionConfig;
import com.networknt.schema.OutputFormat;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaException;
import com.networknt.schema.SchemaLocation;
import com.networknt.schema.SchemaRegistry;
import com.networknt.schema.SchemaRegistryConfig;
import com.networknt.schema.SpecificationVersion;
import com.networknt.schema.dialect.DialectId;
import io.quorummq.plugin.MessageRejectedException;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;

/** A compiled schema file, which validates bodies in limited time and memory. It is thread-safe. */
final class BodySchema {
    private static final String TOO_EXPENSIVE = "the body is too expensive to validate: ";
    private static final int SMALL_BODY_BYTES_MAX = 64 << 10;

    /** The trees of large bodies share the heap of the process, whatever their shard. A token has at least one byte. */
    private static final Semaphore TOKENS = new Semaphore(ExactJson.TOKENS_MAX, true);

    private final SchemaKeywords keywords;
    private final Schema schema;
    private final ExecutionConfig execution;
    private final long millisPerMebibyte;

    /** Reads the file and those that it refers to, and throws a {@link SchemaException} if one is not usable. */
    BodySchema(Path file, boolean enforcesFormats, long millisPerMebibyte, Consumer<String> warnings) {
        this.millisPerMebibyte = millisPerMebibyte;
        execution = ExecutionConfig.builder()
                .failFast(true)
                .formatAssertionsEnabled(enforcesFormats)
                .locale(Locale.ROOT)
                .build();
        var files = new SchemaFiles(file, warnings);
        keywords = new SchemaKeywords(files, warnings);
        var config = SchemaRegistryConfig.builder()
                .regularExpressionFactory(SchemaPattern::new)
                .locale(Locale.ROOT)
                .build();
        var standard = SchemaRegistry.withDefaultDialect(
                SpecificationVersion.DRAFT_2020_12,
                builder -> builder.schemaLoader(files).nodeReader(files).schemaRegistryConfig(config));
        var main = files.read(file);
        mistakeIn(main, standard).ifPresent(mistake -> {
            throw new SchemaException(mistake);
        });
        schema = SchemaRegistry.builder(standard)
                .dialectRegistry((id, registry) -> keywords.adapt(standard.getDialect(id)))
                .build()
                .getSchema(SchemaLocation.of(file.toUri().toString()), main.json());
        schema.initializeValidators();
        // Only a part of another file may be meant as a schema.
        files.documents().stream()
                .skip(1)
                .forEach(other -> mistakeIn(other, standard).ifPresent(warnings));
    }

    private static Optional<String> mistakeIn(SchemaFiles.Document document, SchemaRegistry standard) {
        var json = document.rounded();
        if (!json.isObject() && !json.isBoolean()) {
            return Optional.of(document.placeOf("") + ": it is not a JSON object");
        }
        try {
            var dialect = standard.getDialect(json.path("$schema").asText(DialectId.DRAFT_2020_12));
            return standard.getSchema(SchemaLocation.of(dialect.getId())).validate(json).stream()
                    .findFirst()
                    .map(error -> document.placeOf(error.getInstanceLocation().toString()) + ": " + error);
        } catch (SchemaException e) {
            return Optional.of(document.placeOf("/$schema") + ": " + e.getMessage());
        }
    }

    void validate(byte[] body) throws MessageRejectedException {
        if (body.length <= SMALL_BODY_BYTES_MAX) {
            evaluate(body);
            return;
        }
        var tokens = Math.min(body.length, ExactJson.TOKENS_MAX);
        TOKENS.acquireUninterruptibly(tokens);
        try {
            evaluate(body);
        } finally {
            TOKENS.release(tokens);
        }
    }

    private void evaluate(byte[] body) throws MessageRejectedException {
        try (var budget = CpuBudget.open(millisPerMebibyte + ((millisPerMebibyte * body.length) >> 20))) {
            var errors =
                    schema.validate(new Evaluation(execution, budget), ExactJson.parseBody(body), OutputFormat.DEFAULT);
            if (!errors.isEmpty()) {
                var error = errors.get(0);
                var value = error.getInstanceLocation().toString();
                throw new MessageRejectedException((value.isEmpty() ? "" : value + ": ")
                        + error.getMessage()
                        + keywords.placeOf(error.getSchemaLocation())
                                .map(place -> " (" + place + ")")
                                .orElse(""));
            }
        } catch (CostExceededException e) {
            throw new MessageRejectedException(TOO_EXPENSIVE + e.getMessage());
        } catch (StackOverflowError e) {
            throw new MessageRejectedException(TOO_EXPENSIVE + "a $ref or a pattern recurses too deeply");
        } catch (NumberFormatException | ArithmeticException e) {
            throw new MessageRejectedException("the exponent of a number is too large; allowed: up to 9 digits");
        }
    }
}
