/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core;

/** Reads accounts. An account is the ID of a credential, followed for an external user by a space and the roles. */
public final class Accounts {
    private Accounts() {}

    /** Returns the ID in the account of any credential. The account of a built-in credential is its ID. */
    public static String idOf(String account) {
        var space = account.indexOf(' ');
        return space < 0 ? account : account.substring(0, space);
    }
}
