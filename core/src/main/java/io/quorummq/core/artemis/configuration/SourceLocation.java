/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.configuration;

import java.nio.file.Path;
import org.w3c.dom.Element;

/** The file and line at which an XML element starts. */
record SourceLocation(Path file, int line) implements Comparable<SourceLocation> {
    private static final String KEY = SourceLocation.class.getName();

    static void remember(Element element, SourceLocation place) {
        element.setUserData(KEY, place, null);
    }

    /** Returns the location of an element, which must have been read from a file rather than created by code. */
    static SourceLocation of(Element element) {
        return (SourceLocation) element.getUserData(KEY);
    }

    @Override
    public int compareTo(SourceLocation other) {
        var byFile = file.compareTo(other.file);
        return byFile == 0 ? Integer.compare(line, other.line) : byFile;
    }

    @Override
    public String toString() {
        return file + " line " + line;
    }
}
