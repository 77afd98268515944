/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.tenant;

/** All names of a tenant that begin with a text, in any case. The empty prefix stands for every name. */
public record NamePrefix(String value) {
    public static final NamePrefix ALL = new NamePrefix("");

    /** Converts the text to lower case, in which ranges compare names. */
    public NamePrefix {
        value = NameRange.keyOf(value);
    }

    /** Returns whether any of these names is in the range. */
    public boolean overlaps(NameRange range) {
        return range.overlaps(NameRange.ofPrefix(value));
    }

    /** Returns whether all of these names are in the range. */
    public boolean isWithin(NameRange range) {
        return range.encloses(NameRange.ofPrefix(value));
    }
}
