/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.queue;

import io.quorummq.core.CmqError;
import io.quorummq.core.FeatureLevel;
import java.util.List;

/** Keeps queue attributes from being stored before every node supports them. */
public final class AttributeLevels {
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
                throw unsupported(attribute.parameter(), value, "attribute");
            }
        });
        if (level.allows(FeatureLevel.NATIVE_RANGES)) {
            return;
        }
        for (var attribute : List.of(QueueAttribute.MAX_MESSAGES, QueueAttribute.RETENTION)) {
            if (!AttributeRanges.CMQ.allows(attribute, attribute.of(attributes))) {
                throw unsupported(attribute.parameter(), attribute.of(attributes), "value");
            }
        }
        if (attributes.deadLetterPolicy().orElse(null) instanceof DeadLetterPolicy.ByAge age
                && !AttributeRanges.CMQ.allows(age)) {
            throw unsupported("maxTimeToLive", age.maxTimeToLive().toSeconds(), "value");
        }
    }

    private static RuntimeException unsupported(String parameter, long value, String what) {
        return CmqError.PARAMETERS_ERROR.because(
                parameter,
                value,
                "only after all nodes support this " + what
                        + "; 'quorummq cluster status' lists the nodes that need an upgrade");
    }
}
