/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.definitions;

import io.quorummq.control.protocol.CredentialChange;
import io.quorummq.core.credential.Credential;
import io.quorummq.core.credential.CredentialException;
import java.util.List;

/** Lists, adds and changes the credentials of a cluster for the export and import of definitions. */
public interface UserRegistry {
    List<Credential> list();

    /** Adds a credential. Throws {@link CredentialException} if the ID already exists. */
    void add(Credential added);

    /** Changes a credential. Throws {@link CredentialException} if the ID does not exist or the change is invalid. */
    void change(String secretId, CredentialChange change);
}
