/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.queue;

import io.quorummq.core.CmqError;
import io.quorummq.core.FeatureLevel;
import java.util.List;

/** Keeps queue attributes from being stored before every node supports them. */
public final class AttributeLevels {
    private static final String ADVICE = "; 'quorummq cluster status' lists the nodes that need an upgrade";

    private AttributeLevels() {}

    /** Fails if an attribute or its value needs a higher feature level. */
    public static void require(FeatureLevel level, QueueAttributes attributes) {
        attributes.optional().forEach((attribute, value) -> {
            var needed = switch (attribute) {
                case ORDERED_GROUPS -> FeatureLevel.OWNERSHIP;
                case ACK_TIMEOUT -> FeatureLevel.DELIVERY_CONTROL;
                default -> FeatureLevel.TOPICS;
            };
            if (!level.allows(needed)) {
                throw CmqError.PARAMETERS_ERROR.because(
                        attribute.parameter(), value, "only after all nodes support this attribute" + ADVICE);
            }
        });
        if (level.allows(FeatureLevel.NATIVE_RANGES)) {
            return;
        }
        for (var attribute : List.of(QueueAttribute.MAX_MESSAGES, QueueAttribute.RETENTION)) {
            if (!AttributeRanges.CMQ.allows(attribute, attribute.of(attributes))) {
                throw CmqError.OUT_OF_RANGE.because(
                        attribute.parameter(),
                        attribute.of(attributes),
                        untilUpgrade(attribute.min(), attribute.max()));
            }
        }
        if (attributes.deadLetterPolicy().orElse(null) instanceof DeadLetterPolicy.ByAge age
                && !AttributeRanges.CMQ.allows(age)) {
            throw CmqError.DEAD_LETTER_PARAMETERS.because(
                    "maxTimeToLive",
                    age.maxTimeToLive().toSeconds(),
                    untilUpgrade(
                            AttributeRanges.CMQ.deadLetterSecondsMin(), AttributeRanges.CMQ.deadLetterSecondsMax()));
        }
    }

    private static String untilUpgrade(long min, long max) {
        return min + " to " + max + " until all nodes support more" + ADVICE;
    }
}
