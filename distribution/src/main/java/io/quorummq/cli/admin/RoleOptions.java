/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.admin;

import io.quorummq.core.credential.AddressRole;
import io.quorummq.core.credential.Credential;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that name the roles of a credential. */
final class RoleOptions {
    @Option(
            names = "--role",
            paramLabel = "ROLE",
            description = "Role to assign (repeatable): " + Credential.VIEWER + ", " + Credential.FULL_ACCESS + ", "
                    + Credential.ADMINISTRATOR + " or a role of <security-settings>")
    private List<String> named = new ArrayList<>();

    @Option(
            names = "--send",
            paramLabel = "ADDRESS",
            description = "Let the credential send to this queue, topic or pattern (repeatable)")
    private List<String> send = new ArrayList<>();

    @Option(
            names = "--consume",
            paramLabel = "ADDRESS",
            description = "Let the credential consume from this queue, topic or pattern, such as"
                    + " 'billing.#' (repeatable)")
    private List<String> consume = new ArrayList<>();

    /** Returns null if none of the options was given. */
    @Nullable
    List<String> roles() {
        var all = new ArrayList<>(named);
        send.forEach(pattern -> all.add(AddressRole.SEND.on(pattern)));
        consume.forEach(pattern -> all.add(AddressRole.CONSUME.on(pattern)));
        // The command between nodes would split an address at a comma.
        all.stream().skip(named.size()).forEach(Credential::requireRole);
        return all.isEmpty()
                ? null
                : all.stream().filter(role -> !role.isEmpty()).toList();
    }
}
