/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.plugins;

import com.fasterxml.jackson.databind.JsonNode;
import com.networknt.schema.ExecutionConfig;
import com.networknt.schema.ExecutionContext;
import com.networknt.schema.annotation.Annotation;
import com.networknt.schema.annotation.Annotations;
import com.networknt.schema.keyword.KeywordValidator;
import com.networknt.schema.path.NodePath;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The validation of one body. Every keyword runs through it, which limits the time, the errors and the annotations. */
final class Evaluation extends ExecutionContext {
    static final int WORK_PER_VALUE = 64;
    private static final int ANNOTATIONS_PER_VALUE_MAX = 100_000;

    private final CpuBudget budget;
    private Scope scope = new Scope(null);

    /** The errors of the enclosing keyword, to which {@code propertyNames} adds directly. */
    private List<?> enclosingErrors = List.of();

    Evaluation(ExecutionConfig config, CpuBudget budget) {
        super(config);
        this.budget = budget;
    }

    void run(KeywordValidator keyword, JsonNode node, JsonNode root, NodePath location) {
        // Each alternative has its own list of errors, and one error decides it.
        if (!getErrors().isEmpty() || !enclosingErrors.isEmpty()) {
            return;
        }
        budget.spend(WORK_PER_VALUE + (node.isTextual() ? node.textValue().length() : node.size()));
        var outer = scope;
        var outerErrors = enclosingErrors;
        enclosingErrors = getErrors();
        scope = outer.at(location);
        try {
            keyword.validate(this, node, root, location);
        } finally {
            scope = outer;
            enclosingErrors = outerErrors;
        }
        if (getErrors().size() > 1) {
            getErrors().subList(1, getErrors().size()).clear();
        }
    }

    @Override
    public void addError(com.networknt.schema.Error error) {
        if (getErrors().isEmpty()) {
            super.addError(error);
        }
    }

    @Override
    public Annotations getAnnotations() {
        return scope;
    }

    /** The annotations of one value, which {@code unevaluatedProperties} needs only until the next value begins. */
    private static final class Scope extends Annotations {
        private final @Nullable NodePath location;
        private @Nullable Scope child;
        private int count;

        Scope(@Nullable NodePath location) {
            this.location = location;
        }

        @SuppressWarnings("ReferenceEquality") // Each visit of a value has its own path object.
        Scope at(NodePath wanted) {
            if (location == wanted) {
                return this;
            }
            if (child == null || child.location != wanted) {
                child = new Scope(wanted);
            }
            return child;
        }

        @Override
        public void put(Annotation annotation) {
            if (++count > ANNOTATIONS_PER_VALUE_MAX) {
                throw new CostExceededException(
                        "more than " + ANNOTATIONS_PER_VALUE_MAX + " keywords apply to one value");
            }
            super.put(annotation);
        }
    }
}
