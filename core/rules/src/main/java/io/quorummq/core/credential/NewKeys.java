/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.credential;

/** The rule for the keys that people choose. It does not apply to stored keys, nor to the passwords imported from Artemis. */
public final class NewKeys {
    public static final int CHARACTERS_MIN = 16;

    private NewKeys() {}

    public static boolean isShort(String key) {
        return key.length() < CHARACTERS_MIN;
    }

    /** Returns the key, or throws {@link CredentialException} if it is too short. */
    public static String checked(String secretId, String key) {
        if (isShort(key)) {
            throw new CredentialException("the new secretKey of " + CredentialException.shown(secretId)
                    + " is too short; allowed: " + CHARACTERS_MIN + " to 256 characters");
        }
        return key;
    }
}
