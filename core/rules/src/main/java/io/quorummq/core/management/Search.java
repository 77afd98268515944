/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.management;

import io.quorummq.core.tenant.TenantName;

/**
 * One request of a search through a queue.
 *
 * @param cursor where the previous request has ended, or empty for the first
 * @param offset how many matches the first request skips
 * @param limit the most messages to return; with 0, they are only counted
 */
public record Search(MessageSelection selection, String cursor, int offset, int limit) {
    Search withTenant(TenantName tenant) {
        return new Search(selection.withTenant(tenant), cursor, offset, limit);
    }
}
