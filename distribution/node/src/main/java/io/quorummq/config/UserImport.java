/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.config;

import io.quorummq.control.metadata.ArtemisUsers;
import io.quorummq.control.metadata.UserImportComment;
import io.quorummq.core.artemis.configuration.BrokerConfiguration;
import io.quorummq.core.artemis.login.JaasDomains;
import io.quorummq.core.file.DurableFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Supplier;

/**
 * Decides which user files are imported as credentials while external logins are enabled. The others are read by their
 * login module, so that a user who is removed from the file loses access.
 *
 * @param credentials supplies the text of the cluster's credential file, in which a comment records the import
 */
public record UserImport(InstanceDirectory home, Supplier<String> credentials) {
    /** The file in {@code etc/} with which {@code create --from} asks for the import. */
    static final String MARKER = "user-import.enabled";

    /** Decides by the instance's copy of the credentials, without asking a cluster. */
    public static UserImport of(InstanceDirectory home) {
        return new UserImport(
                home, () -> new DurableFile(home.credentials()).read().orElse(""));
    }

    /** Returns whether a user file of the main domain has been imported, or will be by the next leader. */
    public boolean covers(Path userFile) {
        return UserImportComment.in(credentials.get())
                .map(comment -> !comment.namesFiles() || wasImported(userFile))
                .orElseGet(this::isFromArtemis);
    }

    private boolean wasImported(Path userFile) {
        return UserImportComment.isRecorded(ArtemisUsers.nameOf(userFile, home.directory()), credentials.get());
    }

    /** Returns whether this is an instance of Artemis, or one that {@code create --from} has made from it. */
    boolean isFromArtemis() {
        return !Files.exists(home.cluster()) || Files.exists(home.etc().resolve(MARKER));
    }

    /** Reads the login domains, in which the modules of imported files are skipped. */
    public JaasDomains domainsOf(BrokerConfiguration configuration) {
        return new JaasDomains(configuration, home.directory(), this::wasImported, this::covers);
    }
}
