/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.definitions;

import io.quorummq.control.protocol.CredentialChange;
import io.quorummq.core.credential.Credential;
import io.quorummq.core.credential.CredentialException;
import io.quorummq.core.credential.StoredKeys;
import java.util.List;

/** Manages the credentials of a cluster. A change that is rejected throws {@link CredentialException}. */
public interface UserRegistry {

    List<User> list();

    /** Returns whether the key is one of the valid keys of a listed user. */
    default boolean hasKey(User user, String key) {
        return StoredKeys.contain(user.keys(), key);
    }

    /** Returns whether this depends on the caller's login. {@link #list} then has no keys. */
    default boolean isRemote() {
        return false;
    }

    /** Returns whether there are {@code <security-settings>}, without which only built-in roles have an effect. */
    boolean enforcesRoles();

    void add(Credential added);

    void change(String secretId, CredentialChange change);

    void remove(String secretId);
}
