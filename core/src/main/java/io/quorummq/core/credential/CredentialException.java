/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.credential;

import io.quorummq.core.OneLine;
import io.quorummq.core.tenant.TenantName;

/** A credential, or the file of credentials, is not as it must be; the text is meant for the operator. */
public final class CredentialException extends RuntimeException {
    private static final int SHOWN_CHARACTERS_MAX = 40;

    /** The text names what was wrong and what is allowed, and never holds a secret key. */
    public CredentialException(String text) {
        super(text);
    }

    /** As {@link #CredentialException(String)}, with the failure of the file system behind it. */
    public CredentialException(String text, Throwable cause) {
        super(text, cause);
    }

    /** Roles were to be given where nothing depends on them. */
    public static CredentialException noPermissions() {
        return new CredentialException("roles have no effect because broker.xml has no <security-settings>, so every"
                + " credential has all permissions. Add them on every node first");
    }

    /** Any text from outside, shortened and fit for one line of a message. */
    static String shown(String text) {
        return OneLine.of(text, SHOWN_CHARACTERS_MAX);
    }

    /** For a credential of a tenant that does not exist. */
    public static CredentialException noTenant(TenantName tenant) {
        return new CredentialException("there is no tenant " + tenant + ": create it with 'quorummq tenant create "
                + tenant + "' while the cluster is running");
    }
}
