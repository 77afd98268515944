/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.config;

import io.quorummq.core.credential.Credential;
import java.util.List;

/**
 * The users and roles from the user files of a migrated Artemis instance. The cluster's first leader imports them as
 * credentials.
 */
public record ArtemisUsers(List<Credential> credentials) {
    /** Makes a defensive copy of the list. */
    public ArtemisUsers {
        credentials = List.copyOf(credentials);
    }
}
