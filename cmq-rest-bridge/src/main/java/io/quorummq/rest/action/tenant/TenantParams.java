/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.rest.action.tenant;

import io.quorummq.core.tenant.Quota;
import io.quorummq.core.tenant.TenantName;
import io.quorummq.rest.action.RequestParams;
import java.util.EnumMap;
import java.util.Map;

/** Reads a tenant's name and limits from request parameters. */
public final class TenantParams {
    private TenantParams() {}

    public static TenantName name(RequestParams params) {
        return new TenantName(params.required("tenantName"));
    }

    /** Returns the limits given in the request. The value {@code none} removes a limit. */
    public static Map<Quota, Long> limits(RequestParams params) {
        var limits = new EnumMap<Quota, Long>(Quota.class);
        for (var quota : Quota.values()) {
            if (params.text(quota.parameter()).filter("none"::equalsIgnoreCase).isPresent()) {
                limits.put(quota, (long) Quota.NONE);
            } else {
                params.within(quota.parameter(), quota == Quota.REQUESTS || quota == Quota.BYTES ? 1 : 0, Quota.NONE)
                        .ifPresent(limit -> limits.put(quota, limit));
            }
        }
        return limits;
    }
}
