/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.identity;

import java.util.regex.Pattern;

/**
 * Validates node labels. A label such as {@code n1} is the human-readable name of a node, and also the name of its
 * directory and its certificate.
 */
public final class NodeLabel {
    /** Describes the valid labels, for error messages. */
    public static final String ALLOWED =
            "1 to 32 lower-case letters, digits and '-', starting and ending with a letter or digit," + " but not 'id'";

    private static final Pattern PATTERN = Pattern.compile("[a-z0-9]([a-z0-9-]{0,30}[a-z0-9])?");
    /** This label is reserved, because {@code node.id} in cluster.properties holds the node's own label. */
    private static final String RESERVED = "id";

    private NodeLabel() {}

    public static boolean isAllowed(String label) {
        return PATTERN.matcher(label).matches() && !RESERVED.equals(label);
    }

    /**
     * Returns the label after validating it.
     *
     * @throws IllegalArgumentException if it is not a valid node label
     */
    public static String checked(String label) {
        if (!isAllowed(label)) {
            throw new IllegalArgumentException("invalid node label '" + label + "'; allowed: " + ALLOWED);
        }
        return label;
    }
}
