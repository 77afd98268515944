/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.metadata;

import java.util.List;
import java.util.Optional;

/** The comment in the cluster's credential file that records the import of the users of an Artemis instance. */
public record UserImportComment(String line) {
    private static final String TAKEN_OVER = "taken over from artemis-users.properties";
    private static final String FILES = "; files: ";

    /** The file that was imported if the comment names none. */
    private static final String DEFAULT_FILE = "etc/artemis-users.properties";

    static UserImportComment of(List<String> userFiles) {
        return new UserImportComment(TAKEN_OVER + (userFiles.isEmpty() ? "" : FILES + String.join(" ", userFiles)));
    }

    /** Finds the comment in the text of a credential file. */
    public static Optional<UserImportComment> in(String credentials) {
        return credentials
                .lines()
                .filter(line -> line.contains(TAKEN_OVER))
                .findFirst()
                .map(UserImportComment::new);
    }

    /** Returns whether a credential file records the import of the user file with the given {@link ArtemisUsers#nameOf name}. */
    public static boolean isRecorded(String userFile, String credentials) {
        return in(credentials)
                .filter(comment -> comment.files().contains(userFile))
                .isPresent();
    }

    /** Returns whether the comment names the imported files, which it does from feature level 4. */
    public boolean namesFiles() {
        return line.contains(FILES);
    }

    private List<String> files() {
        return namesFiles()
                ? List.of(line.substring(line.indexOf(FILES) + FILES.length()).split(" ", -1))
                : List.of(DEFAULT_FILE);
    }
}
