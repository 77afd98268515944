/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.credential;

import io.quorummq.core.LineSanitizer;
import io.quorummq.core.tenant.TenantName;

/** Thrown when a credential or the credential file is invalid. The message is meant for the operator. */
public final class CredentialException extends RuntimeException {
    private static final int SHOWN_CHARACTERS_MAX = 40;

    /**
     * Creates an exception. The text must state what is wrong and what is allowed, and must never contain a secret key.
     */
    public CredentialException(String text) {
        super(text);
    }

    /** Works like {@link #CredentialException(String)}, with the underlying file system failure as the cause. */
    public CredentialException(String text, Throwable cause) {
        super(text, cause);
    }

    /** Creates the error for a new user for whom no roles are named. */
    public static CredentialException noGrant(String secretId) {
        return new CredentialException("user " + shown(secretId) + " needs a grant: give it the role "
                + AddressRole.SEND.on("ADDRESS") + " (--send), " + AddressRole.CONSUME.on("ADDRESS")
                + " (--consume), or another role (--role), such as " + Credential.FULL_ACCESS + " or "
                + Credential.VIEWER);
    }

    /** Creates the error for adding a third key. */
    public static CredentialException twoKeys(String secretId) {
        return new CredentialException("credential " + secretId + " already has two keys: remove the older one first");
    }

    /** Shortens and sanitizes external input so that it fits into a one-line message. */
    static String shown(String text) {
        return LineSanitizer.of(text, SHOWN_CHARACTERS_MAX);
    }

    /** Creates the error for a credential whose tenant does not exist. */
    public static CredentialException noTenant(TenantName tenant) {
        return new CredentialException("there is no tenant " + tenant + ": create it with 'quorummq tenant create "
                + tenant + "' while the cluster is running");
    }
}
