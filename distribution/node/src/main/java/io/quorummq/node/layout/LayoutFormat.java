/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node.layout;

import io.quorummq.core.LineSanitizer;
import io.quorummq.core.tenant.TenantName;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;

/**
 * The stored form of a {@link Layout}, with one entry per line:
 *
 * <pre>
 * revision 2
 * shard 1 n1/UUID/10.0.0.1:7400 n2/UUID/10.0.0.2:7400 n3/UUID/10.0.0.3:7400
 * tenant acme 1
 * </pre>
 */
final class LayoutFormat {
    private static final int SHOWN_CHARACTERS_MAX = 80;

    private LayoutFormat() {}

    static String text(Layout layout) {
        var text = new StringBuilder("revision " + layout.revision() + "\n");
        for (int shard = 1; shard < layout.shardCount(); shard++) {
            var founders = MemberListFormat.text(layout.dataShard(shard).founders());
            text.append("shard ").append(shard).append(' ').append(founders).append('\n');
            for (var tenant : layout.tenantsOn(shard)) {
                text.append("tenant ").append(tenant).append(' ').append(shard).append('\n');
            }
        }
        return text.toString();
    }

    /** Parses a stored layout, or throws {@link IllegalArgumentException} if the text is not one. */
    static Layout parse(String text) {
        long revision = -1;
        var shards = new ArrayList<Layout.DataShard>();
        var tenants = new HashMap<TenantName, Integer>();
        for (var line : text.lines().toList()) {
            var words = List.of(line.split(" ", 3));
            var kind = words.get(0);
            if (kind.equals("revision") && words.size() == 2) {
                revision = Long.parseLong(words.get(1));
            } else if (kind.equals("shard")
                    && words.size() == 3
                    && words.get(1).equals(Integer.toString(shards.size() + 1))) {
                shards.add(new Layout.DataShard(MemberListFormat.parse(words.get(2))));
            } else if (kind.equals("tenant") && words.size() == 3 && TenantName.isValid(words.get(1))) {
                tenants.put(new TenantName(words.get(1)), Integer.parseInt(words.get(2)));
            } else {
                throw new IllegalArgumentException(
                        "invalid line '" + LineSanitizer.of(line, SHOWN_CHARACTERS_MAX) + "'");
            }
        }
        if (revision < 0) {
            throw new IllegalArgumentException("the revision is missing");
        }
        return new Layout(revision, shards, tenants);
    }
}
