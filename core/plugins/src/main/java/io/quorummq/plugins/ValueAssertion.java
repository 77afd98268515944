/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.plugins;

import com.fasterxml.jackson.databind.JsonNode;
import com.networknt.schema.keyword.KeywordType;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * A keyword that compares values. The validator's own versions round numbers, expand their exponents, and take
 * quadratic time for values with equal hash codes.
 *
 * @param expected the argument of the keyword's error message
 */
record ValueAssertion(Predicate<JsonNode> test, String expected) {
    /** Returns nothing for the other keywords. */
    static Optional<ValueAssertion> of(KeywordType keyword, JsonNode value, JsonNode schema) {
        return switch (keyword) {
            case CONST ->
                Optional.of(new ValueAssertion(
                        isAmong(List.of(value)), value.isContainerNode() ? value.toString() : value.asText()));
            case ENUM -> {
                var allowed = value.valueStream().toList();
                yield Optional.of(new ValueAssertion(isAmong(allowed), allowed.toString()));
            }
            case UNIQUE_ITEMS ->
                Optional.of(new ValueAssertion(node -> !value.booleanValue() || !node.isArray() || isUnique(node), ""));
            case MULTIPLE_OF -> ofNumbers(value, number -> isMultiple(number, value.decimalValue()));
            // In draft 4, a boolean beside the limit makes it exclusive.
            case MINIMUM -> ofLimit(value, 1, schema.path("exclusiveMinimum").booleanValue());
            case MAXIMUM -> ofLimit(value, -1, schema.path("exclusiveMaximum").booleanValue());
            case EXCLUSIVE_MINIMUM -> ofLimit(value, 1, true);
            case EXCLUSIVE_MAXIMUM -> ofLimit(value, -1, true);
            default -> Optional.empty();
        };
    }

    private static Optional<ValueAssertion> ofLimit(JsonNode limit, int allowedSide, boolean isExclusive) {
        return ofNumbers(
                limit,
                number ->
                        Integer.signum(number.compareTo(limit.decimalValue())) * allowedSide >= (isExclusive ? 1 : 0));
    }

    private static Optional<ValueAssertion> ofNumbers(JsonNode value, Predicate<BigDecimal> test) {
        return value.isNumber()
                ? Optional.of(
                        new ValueAssertion(node -> !node.isNumber() || test.test(node.decimalValue()), value.asText()))
                : Optional.empty();
    }

    private static boolean isMultiple(BigDecimal number, BigDecimal divisor) {
        if (number.signum() == 0 || divisor.signum() == 0) {
            return true;
        }
        var digits = number.unscaledValue();
        var modulus = divisor.unscaledValue().abs();
        var shift = (long) divisor.scale() - number.scale();
        if (shift < 0) {
            return -shift < number.precision()
                    && digits.mod(modulus.multiply(BigInteger.TEN.pow((int) -shift)))
                                    .signum()
                            == 0;
        }
        // The modulus has fewer factors 2 and 5 than bits, so further zeros change nothing.
        return digits.multiply(BigInteger.TEN.pow((int) Math.min(shift, modulus.bitLength())))
                        .mod(modulus)
                        .signum()
                == 0;
    }

    private static Predicate<JsonNode> isAmong(List<JsonNode> allowed) {
        var types = allowed.stream().map(JsonNode::getNodeType).collect(Collectors.toSet());
        var keys = allowed.stream().map(ValueAssertion::keyOf).collect(Collectors.toSet());
        return node -> types.contains(node.getNodeType()) && keys.contains(keyOf(node));
    }

    private static boolean isUnique(JsonNode array) {
        // A hash set keeps colliding strings in a tree.
        var seen = new HashSet<String>();
        return array.size() < 2
                || array.valueStream().map(ValueAssertion::keyOf).allMatch(seen::add);
    }

    /** Returns a text that is the same for exactly those values that JSON Schema calls equal. */
    private static String keyOf(JsonNode node) {
        var key = new StringBuilder();
        append(node, key, CpuBudget.current());
        return key.toString();
    }

    private static void append(JsonNode node, StringBuilder key, CpuBudget budget) {
        key.append(node.getNodeType().name(), 0, 3).append(node.size()).append(':');
        append(node.isNumber() ? node.decimalValue().stripTrailingZeros().toString() : node.asText(), key, budget);
        if (node.isObject()) {
            for (var member :
                    node.propertyStream().sorted(Map.Entry.comparingByKey()).toList()) {
                append(member.getKey(), key, budget);
                append(member.getValue(), key, budget);
            }
        } else {
            node.forEach(item -> append(item, key, budget));
        }
    }

    private static void append(String text, StringBuilder key, CpuBudget budget) {
        budget.spend(Evaluation.WORK_PER_VALUE + text.length());
        key.append(text.length()).append(':').append(text);
    }
}
