/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.config;

import io.quorummq.core.credential.Credential;
import java.util.List;

/** The users of an Artemis instance that the first leader imports, with their roles. */
public record ArtemisUsers(List<Credential> credentials) {
    /** Makes a defensive copy of the list. */
    public ArtemisUsers {
        credentials = List.copyOf(credentials);
    }
}
