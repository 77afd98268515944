/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.login;

import java.time.Instant;
import java.util.Set;

/**
 * A user whom the login modules have authenticated.
 *
 * @param groups the roles that the modules reported, before they are mapped
 * @param expiry the end of the token's lifetime, or {@link Instant#MAX} for a login without a token
 */
public record DirectoryUser(String name, Set<String> groups, Instant expiry) {
    public DirectoryUser {
        groups = Set.copyOf(groups);
    }
}
