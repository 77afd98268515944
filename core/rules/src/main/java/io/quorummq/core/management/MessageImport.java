/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.core.management;

import io.quorummq.core.message.NewMessage;
import io.quorummq.core.tenant.TenantName;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;

/**
 * One request of an import, with the next lines of its file.
 *
 * @param id tells imports apart, or is empty if the first line does
 * @param cursor that of the previous response, or empty at the start of the file
 * @param hasMore whether further requests follow
 */
public record MessageImport(
        String id,
        String cursor,
        List<String> lines,
        boolean hasMore,
        Duration delayMax,
        Function<String, Line> parser) {
    /** What a line asks for. */
    public sealed interface Line {}

    /** A message that is described completely by the readable members of its line. */
    public record Plain(NewMessage message, long dueMillis) implements Line {}

    /**
     * An {@link ExportedPart}.
     *
     * @param dueMillis empty if the line leaves the due time as it is stored
     * @param tenant the tenant from which it was exported
     * @param edit returns how the readable members of the line differ from the restored message
     */
    public record Stored(
            int part,
            int parts,
            ByteBuffer bytes,
            OptionalLong dueMillis,
            TenantName tenant,
            Function<BrowsedMessage, Optional<MessageChange.Edit>> edit)
            implements Line {}

    /** Says that the preceding parts are of a message that has left its queue during the export. */
    public record Gone() implements Line {}

    /**
     * The result of a request.
     *
     * @param imported how many messages it has stored
     * @param skippedLines how many of its lines an earlier attempt has imported
     */
    public record Progress(long imported, long skippedLines, String cursor) {}
}
