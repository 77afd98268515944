/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.metadata;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorummq.core.credential.Credential;
import java.net.URLEncoder;
import java.nio.file.Path;
import java.util.List;

/**
 * The users and roles from the user files of a migrated Artemis instance. The cluster's first leader imports them as
 * credentials.
 *
 * @param files the {@linkplain #nameOf names} of the user files
 */
public record ArtemisUsers(List<Credential> credentials, List<String> files) {
    /** Makes defensive copies of the lists. */
    public ArtemisUsers {
        credentials = List.copyOf(credentials);
        files = List.copyOf(files);
    }

    /** Returns one word that names a user file on every node, wherever its instance directory is. */
    public static String nameOf(Path file, Path home) {
        var name = file.startsWith(home) ? home.relativize(file) : file;
        return URLEncoder.encode(name.toString(), UTF_8).replace("%2F", "/");
    }
}
