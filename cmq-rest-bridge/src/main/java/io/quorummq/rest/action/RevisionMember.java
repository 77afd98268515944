/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action;

import io.quorummq.core.Revision;
import io.quorummq.core.queue.CmqQueueService;
import java.util.Map;

/** Adds the revision of an object's settings to a response. CMQ's clients do not get it. */
public final class RevisionMember {
    public static final String NAME = "revision";

    private RevisionMember() {}

    /** Returns the members to add, which are none unless the request is {@linkplain NativeRequests native}. */
    public static Map<String, Object> of(CmqQueueService queues, Revision revision) {
        return queues.isNativeRequest() ? Map.of(NAME, revision.value()) : Map.of();
    }
}
