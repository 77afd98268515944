/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.cli.cluster;

import io.quorummq.core.tenant.NameRange;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;

/** The options that select a range of a tenant's queue and topic names. */
public final class RangeOptions {
    @Option(
            names = "--prefix",
            paramLabel = "TEXT",
            description = "Move only the names that begin with this text, in any case")
    private @Nullable String prefix;

    @Option(names = "--from", paramLabel = "NAME", description = "Move only this name and those that sort after it")
    private @Nullable String from;

    @Option(names = "--to", paramLabel = "NAME", description = "Move only the names that sort before this one")
    private @Nullable String to;

    /** Returns the selected range, or empty if no option was given. */
    Optional<NameRange> range(CommandLine command) {
        if (from == null && to == null) {
            return Optional.ofNullable(prefix).map(NameRange::ofPrefix);
        }
        if (prefix != null) {
            throw new ParameterException(command, "--prefix cannot be combined with --from or --to");
        }
        try {
            return Optional.of(new NameRange(Objects.requireNonNullElse(from, ""), Optional.ofNullable(to)));
        } catch (IllegalArgumentException e) {
            throw new ParameterException(command, "invalid --to: " + e.getMessage(), e);
        }
    }
}
