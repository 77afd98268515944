/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.tenant;

import io.quorummq.core.CmqError;
import io.quorummq.core.CmqException;
import java.util.Locale;

/** What can be limited of a tenant. */
public enum Quota {
    REQUESTS("maxQps", CmqError.INTERFACE_FREQUENCY),
    BYTES("maxBps", CmqError.INTERFACE_FREQUENCY),
    QUEUES("maxQueues", CmqError.TOO_MANY_QUEUES),
    TOPICS("maxTopics", CmqError.TOO_MANY_TOPICS),
    SUBSCRIPTIONS("maxSubscriptions", CmqError.TOO_MANY_SUBSCRIPTIONS),
    CONNECTIONS("maxConnections", CmqError.INTERFACE_FREQUENCY),
    LEASED("maxLeased", CmqError.TOO_MANY_INACTIVE),
    DELAYED("maxDelayed", CmqError.TOO_MANY_INACTIVE);

    /** The limit that nobody has set. */
    public static final int NONE = Integer.MAX_VALUE;

    private final String parameter;
    private final CmqError error;

    Quota(String parameter, CmqError error) {
        this.parameter = parameter;
        this.error = error;
    }

    /** Its name in requests, in answers, and in the store. */
    public String parameter() {
        return parameter;
    }

    /** What is counted, as answers and metrics call it. */
    public String noun() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** What a tenant is told that asks for more. */
    public CmqException exceededBy(Tenant tenant) {
        return error.because("tenant", tenant.name(), parameter + "=" + tenant.limit(this));
    }
}
