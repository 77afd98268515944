/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.feature.outbox;

/** Reports why the owner of an address does not store a forwarded message. Nothing of the message has been routed. */
final class NotStoredException extends Exception {
    private static final long serialVersionUID = 1L;

    private final boolean isPermanent;
    private boolean isDenial;

    private NotStoredException(String reason, boolean isPermanent) {
        super(reason, null, false, false);
        this.isPermanent = isPermanent;
    }

    /** Creates the exception for a message that becomes a dead letter. */
    static NotStoredException permanent(String reason) {
        return new NotStoredException(reason, true);
    }

    /** Works like {@link #permanent} for a producer that lacks a permission. */
    static NotStoredException denied(String reason) {
        var denial = permanent(reason);
        denial.isDenial = true;
        return denial;
    }

    boolean isDenial() {
        return isDenial;
    }

    /** Creates the exception for a message that waits in its outbox. */
    static NotStoredException temporary(String reason) {
        return new NotStoredException(reason, false);
    }

    boolean isPermanent() {
        return isPermanent;
    }

    String reason() {
        return String.valueOf(getMessage());
    }
}
