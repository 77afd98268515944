/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.config;

import io.quorummq.core.ConfigurationException;
import io.quorummq.core.credential.Credential;
import io.quorummq.core.credential.NewKeys;
import java.security.SecureRandom;
import java.util.List;
import java.util.Map;

/** Provides the initial credential of a new instance, either from environment variables or randomly generated. */
public final class InitialCredentialProvider {
    private static final String ID = "QUORUMMQ_SECRET_ID";
    private static final String KEY = "QUORUMMQ_SECRET_KEY";

    private final Map<String, String> environment;
    private final SecureRandom random;

    /** Creates a provider that uses the given environment variables and random source. */
    public InitialCredentialProvider(Map<String, String> environment, SecureRandom random) {
        this.environment = environment;
        this.random = random;
    }

    /** Returns the initial credential. Fails if the environment sets only one of the ID and the key. */
    public Credential get() {
        var id = environment.getOrDefault(ID, "").strip();
        var key = environment.getOrDefault(KEY, "").strip();
        if (id.isEmpty() && key.isEmpty()) {
            return administrator(Credential.generate(random));
        }
        if (id.isEmpty() || key.isEmpty()) {
            throw new ConfigurationException((id.isEmpty() ? KEY : ID) + " is set in the environment, but "
                    + (id.isEmpty() ? ID : KEY) + " is not: set both or neither");
        }
        return administrator(new Credential(id, NewKeys.checked(id, key)));
    }

    private static Credential administrator(Credential credential) {
        return credential.withRoles(List.of(Credential.ADMINISTRATOR));
    }

    /** Returns the random source for all IDs and keys of a new instance. */
    SecureRandom random() {
        return random;
    }
}
