/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.content;

import io.quorummq.upgrade.ReleaseFixtures;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The damage that earlier releases do before they store a message, which no upgrade can undo. Null is the current build. */
final class ReleaseFaults {
    /** Proton cuts a char to 16 bits, and rewrites a value whose descriptor is one of the protocol's own. */
    private static final Pattern REWRITTEN = Pattern.compile("char:0x|descriptor=(Symbol.text=amqp:|ulong:0x[1-7].,)");

    private ReleaseFaults() {}

    /** Returns whether the release may change a part when it encodes an AMQP message again. */
    static boolean change(@Nullable ReleaseFixtures release, String part, @Nullable Object sent) {
        if (release != null && part.startsWith(Content.ENCODED) && part.contains("properties")) {
            return true;
        }
        var isEntry = part.startsWith(Content.PROPERTY) || part.startsWith("message-annotations");
        return release != null
                && release.compareTo(ReleaseFixtures.V0_4_0) <= 0
                && (part.equals("to")
                        || (isEntry && REWRITTEN.matcher(String.valueOf(sent)).find()));
    }
}
