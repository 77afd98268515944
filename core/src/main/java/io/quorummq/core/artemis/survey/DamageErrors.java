/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.artemis.survey;

import io.quorummq.core.ConfigurationException;
import java.nio.file.Path;

/**
 * Creates the errors for damaged or missing data in an Artemis broker that is being imported, which that broker itself
 * would drop silently. Each error explains how to make that broker drop the data.
 */
final class DamageErrors {
    private static final String RESTART = "start and stop the old broker once, if you can accept losing";

    private DamageErrors() {}

    static ConfigurationException inJournal(Path file, String reason) {
        return new ConfigurationException(file + " is damaged (" + reason
                + "). Restore it, or discard the unreadable records with 'artemis data compact'");
    }

    static ConfigurationException inPage(Path file, String reason) {
        return new ConfigurationException(
                file + " is damaged (" + reason + "). Restore it, or remove it and " + RESTART + " its messages");
    }

    static ConfigurationException missingPages(String queue, Path paging, long noted, long found) {
        return new ConfigurationException("queue " + queue + " should have " + noted + " paged messages in " + paging
                + ", but only " + found + " were found. Restore the missing pages, or " + RESTART + " those messages");
    }
}
