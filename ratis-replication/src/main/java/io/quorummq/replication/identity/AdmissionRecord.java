/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.identity;

import io.quorummq.replication.peer.NodeAddress;
import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * The record of a node that the cluster has admitted as a new member, either in addition to the existing members or to
 * replace one.
 *
 * @param replaced the UUID of the member to remove once the new member has caught up, or null if none is replaced
 */
public record AdmissionRecord(
        String label,
        UUID member,
        NodeAddress address,
        @Nullable UUID replaced,
        State state) {
    private static final String NOBODY = "-";
    private static final int FIELDS = 5;

    /** The progress of an admission. */
    public enum State {
        /** A node with this label that has no identity is assigned the UUID. */
        OPEN,
        /**
         * A node has confirmed that it stored the UUID on disk, so the UUID is never assigned again. This state must be
         * recorded before the member becomes a voter, so that a node that loses its data again cannot return under a
         * UUID that may have voted.
         */
        TAKEN,
        /** The member has caught up and votes, and the member that it replaces has been removed. */
        DONE;

        private static State of(String text) {
            return Arrays.stream(values())
                    .filter(state -> state.text().equals(text))
                    .findFirst()
                    .orElseThrow(() -> new IllegalArgumentException(
                            "invalid admission state '" + text + "'; allowed: open, taken, done"));
        }

        private String text() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    public AdmissionRecord {
        NodeLabel.checked(label);
    }

    public Optional<UUID> replacedMember() {
        return Optional.ofNullable(replaced);
    }

    public AdmissionRecord withState(State next) {
        return new AdmissionRecord(label, member, address, replaced, next);
    }

    static AdmissionRecord parse(String line) {
        var fields = line.strip().split("\\s+", -1);
        if (fields.length != FIELDS) {
            throw new IllegalArgumentException("'" + line
                    + "' is not a valid admission; expected: label, uuid, address, replaced uuid or -," + " state");
        }
        return new AdmissionRecord(
                fields[0],
                UUID.fromString(fields[1]),
                NodeAddress.of(fields[2]),
                NOBODY.equals(fields[3]) ? null : UUID.fromString(fields[3]),
                State.of(fields[4]));
    }

    String line() {
        return String.join(
                " ",
                label,
                member.toString(),
                address.toString(),
                replaced == null ? NOBODY : replaced.toString(),
                state.text());
    }
}
