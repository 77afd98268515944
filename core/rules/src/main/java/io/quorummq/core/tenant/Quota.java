/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.tenant;

import io.quorummq.core.CmqError;
import io.quorummq.core.CmqException;
import java.util.Locale;

/** The kinds of limits that can be set for a tenant, such as its number of queues or its request rate. */
public enum Quota {
    REQUESTS("maxQps", CmqError.INTERFACE_FREQUENCY),
    BYTES("maxBps", CmqError.INTERFACE_FREQUENCY),
    QUEUES("maxQueues", CmqError.TOO_MANY_QUEUES),
    TOPICS("maxTopics", CmqError.TOO_MANY_TOPICS),
    SUBSCRIPTIONS("maxSubscriptions", CmqError.TOO_MANY_SUBSCRIPTIONS),
    CONNECTIONS("maxConnections", CmqError.INTERFACE_FREQUENCY),
    LEASED("maxLeased", CmqError.TOO_MANY_INACTIVE),
    DELAYED("maxDelayed", CmqError.TOO_MANY_INACTIVE);

    /** The value of a limit that has not been set. */
    public static final int NONE = Integer.MAX_VALUE;

    private final String parameter;
    private final CmqError error;

    Quota(String parameter, CmqError error) {
        this.parameter = parameter;
        this.error = error;
    }

    /** Returns the quota's name in requests, responses and stored records. */
    public String parameter() {
        return parameter;
    }

    /** Returns the name of the counted resource in responses and metrics. */
    public String noun() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Returns the error for a tenant that exceeds this quota. */
    public CmqException exceededBy(Tenant tenant) {
        return error.because("tenant", tenant.name(), parameter + "=" + tenant.limit(this));
    }
}
