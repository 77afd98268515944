/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.file;

import io.quorummq.core.ConfigurationException;
import java.util.Optional;

/** A small text that is replaced atomically. A failure is reported as a {@link ConfigurationException}. */
public interface DurableText {
    /** Returns the file's text, or an empty result if the file does not exist. */
    Optional<String> read();

    /**
     * Replaces the file's text. The change is durable when this method returns. If a node and a command write at the
     * same time, the last text wins.
     */
    void write(String text);
}
