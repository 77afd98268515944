/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.definitions;

import io.quorummq.cluster.CredentialChange;
import io.quorummq.core.credential.Credential;
import io.quorummq.core.credential.CredentialException;
import java.util.List;

/** The credentials of a cluster. */
public interface Users {
    List<Credential> list();

    /** Refuses with {@link CredentialException} an id that exists. */
    void add(Credential added);

    /** Refuses with {@link CredentialException} an id that does not exist, and a change that cannot be. */
    void change(String secretId, CredentialChange change);
}
