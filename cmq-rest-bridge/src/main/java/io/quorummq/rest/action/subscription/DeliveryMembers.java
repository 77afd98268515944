/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action.subscription;

import io.quorummq.core.topic.PushStatus;
import java.util.Locale;
import java.util.Map;

/** Formats the health of an HTTP endpoint as response fields. */
final class DeliveryMembers {
    private DeliveryMembers() {}

    static void add(PushStatus status, Map<String, Object> members) {
        members.put("pushState", status.state().name().toLowerCase(Locale.ROOT));
        members.put("lastError", status.lastError());
        members.put("lastErrorMillis", status.lastErrorTime());
        members.put("failingSinceMillis", status.failingSince());
        members.put("lastSuccessMillis", status.lastSuccess());
        members.put("nextAttemptMillis", status.nextAttempt());
    }
}
