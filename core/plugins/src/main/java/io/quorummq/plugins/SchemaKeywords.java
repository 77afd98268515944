/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.plugins;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.IntNode;
import com.networknt.schema.ExecutionContext;
import com.networknt.schema.Schema;
import com.networknt.schema.SchemaContext;
import com.networknt.schema.SchemaException;
import com.networknt.schema.SchemaLocation;
import com.networknt.schema.SpecificationVersion;
import com.networknt.schema.dialect.Dialect;
import com.networknt.schema.format.Format;
import com.networknt.schema.keyword.AbstractKeyword;
import com.networknt.schema.keyword.AnnotationKeyword;
import com.networknt.schema.keyword.BaseKeywordValidator;
import com.networknt.schema.keyword.FormatKeyword;
import com.networknt.schema.keyword.Keyword;
import com.networknt.schema.keyword.KeywordType;
import com.networknt.schema.keyword.KeywordValidator;
import com.networknt.schema.path.NodePath;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Pattern;

/** Compiles the keywords of one schema. Each is reviewed, remembers its line, and runs through the {@link Evaluation}. */
final class SchemaKeywords {
    private static final Pattern COUNT = Pattern.compile("(min|max)(Length|Items|Properties)");
    private static final Pattern HARMLESS = Pattern.compile("x-.*|\\$defs|definitions|\\$comment");

    private final SchemaFiles files;
    private final Consumer<String> warnings;
    private final Map<String, String> locations = new ConcurrentHashMap<>();

    SchemaKeywords(SchemaFiles files, Consumer<String> warnings) {
        this.files = files;
        this.warnings = warnings;
    }

    /** Returns a dialect whose keywords are compiled by this class. */
    Dialect adapt(Dialect standard) {
        return Dialect.builder(standard)
                .keywords(standard.getKeywords().values().stream()
                        .filter(keyword -> !(keyword instanceof FormatKeyword))
                        .map(keyword -> new AdaptedKeyword(keyword, value -> ""))
                        .toList())
                .formats(formats -> formats.replaceAll((name, format) -> CorrectedFormat.of(format)))
                .formatKeywordFactory(this::formatKeyword)
                .unknownKeywordFactory((name, context) -> new AdaptedKeyword(
                        new AnnotationKeyword(name),
                        value -> HARMLESS.matcher(name).matches()
                                ? ""
                                : "the keyword \"" + name + "\" is unknown in " + standard.getId()))
                .build();
    }

    private FormatKeyword formatKeyword(Map<String, Format> formats) {
        var adapted = new AdaptedKeyword(
                new FormatKeyword(formats),
                value -> formats.containsKey(value.asText()) ? "" : "the format " + value + " is unknown");
        return new FormatKeyword(formats) {
            @Override
            public KeywordValidator newValidator(
                    SchemaLocation location, JsonNode value, Schema parent, SchemaContext context) {
                return adapted.newValidator(location, value, parent, context);
            }
        };
    }

    /** Returns the file and line of a keyword, or of the nearest keyword around it. */
    Optional<String> placeOf(SchemaLocation location) {
        var path = location.toString();
        while (!locations.containsKey(path) && path.contains("/")) {
            path = path.substring(0, path.lastIndexOf('/'));
        }
        return Optional.ofNullable(locations.get(path));
    }

    private SchemaException located(SchemaLocation location, Exception failure) {
        return failure instanceof SchemaFileException known
                ? known
                : new SchemaFileException(
                        placeOf(location).orElseGet(location::toString), String.valueOf(failure.getMessage()));
    }

    private final class AdaptedKeyword extends AbstractKeyword {
        private final Keyword original;

        /** Says why the keyword has no effect with a value, or returns an empty text. */
        private final Function<JsonNode, String> review;

        AdaptedKeyword(Keyword original, Function<JsonNode, String> review) {
            super(original.getValue());
            this.original = original;
            this.review = review;
        }

        @Override
        public KeywordValidator newValidator(
                SchemaLocation location, JsonNode value, Schema parent, SchemaContext context) {
            files.placeOf(parent.getSchemaNode(), getValue()).ifPresent(place -> {
                locations.put(location.toString(), place);
                var defect = isHiddenByReference(parent, context)
                        ? "\"" + getValue() + "\" is beside $ref in a draft before 2019-09"
                        : review.apply(value);
                if (!defect.isEmpty()) {
                    warnings.accept(place + ": " + defect + ", so it is not checked");
                }
            });
            try {
                return new MeteredValidator(compile(location, value, parent, context));
            } catch (Exception e) {
                throw located(location, e);
            }
        }

        private boolean isHiddenByReference(Schema parent, SchemaContext context) {
            return (original instanceof KeywordType || original instanceof FormatKeyword)
                    && !getValue().equals("$ref")
                    && parent.getSchemaNode().has("$ref")
                    && context.getDialect().getSpecificationVersion().getOrder()
                            < SpecificationVersion.DRAFT_2019_09.getOrder();
        }

        private KeywordValidator compile(SchemaLocation location, JsonNode value, Schema parent, SchemaContext context)
                throws Exception {
            var assertion = original instanceof KeywordType type
                    ? ValueAssertion.of(type, value, parent.getSchemaNode()).orElse(null)
                    : null;
            if (assertion == null) {
                // The validator would keep only the lowest 32 bits of a count.
                var isCount = value.canConvertToExactIntegral()
                        && COUNT.matcher(getValue()).matches();
                return original.newValidator(
                        location, isCount ? IntNode.valueOf((int) value.doubleValue()) : value, parent, context);
            }
            return new BaseKeywordValidator(original, value, location, parent, context) {
                @Override
                public void validate(ExecutionContext execution, JsonNode node, JsonNode root, NodePath at) {
                    if (!assertion.test().test(node)) {
                        execution.addError(error().instanceLocation(at)
                                .locale(Locale.ROOT)
                                .arguments(assertion.expected())
                                .build());
                    }
                }
            };
        }
    }

    private final class MeteredValidator implements KeywordValidator {
        private final KeywordValidator original;

        MeteredValidator(KeywordValidator original) {
            this.original = original;
        }

        @Override
        public void validate(ExecutionContext execution, JsonNode node, JsonNode root, NodePath location) {
            ((Evaluation) execution).run(original, node, root, location);
        }

        @Override
        public void preloadSchema() {
            try {
                original.preloadSchema();
            } catch (RuntimeException e) {
                throw located(getSchemaLocation(), e);
            }
        }

        @Override
        public String getKeyword() {
            return original.getKeyword();
        }

        @Override
        public SchemaLocation getSchemaLocation() {
            return original.getSchemaLocation();
        }
    }
}
