/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.message;

/** Has the message policies of plugins check what a caller of the HTTP APIs sends. */
public interface MessagePolicyCheck {
    /** The start of every explanation that a plugin has rejected a message. The plugin's name follows. */
    String REJECTION_PREFIX = "rejected by plugin ";

    /** The policies of a broker without plugins. */
    MessagePolicyCheck NONE = (account, address, message) -> message;

    /** Returns the message with the properties that the policies have set, or throws error 4000/10110. */
    NewMessage apply(String account, String address, NewMessage message);
}
