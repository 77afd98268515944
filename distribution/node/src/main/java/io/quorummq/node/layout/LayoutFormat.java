/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node.layout;

import io.quorummq.core.LineSanitizer;
import io.quorummq.core.tenant.TenantName;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;

/**
 * The stored form of a {@link Layout}, with one entry per line:
 *
 * <pre>
 * revision 2
 * shard 1 n1/UUID/10.0.0.1:7400 n2/UUID/10.0.0.2:7400 n3/UUID/10.0.0.3:7400
 * copy 1 HASH
 * tenant acme 1
 * split 1 acme 0 1 finished n1/UUID/10.0.0.1:7400,n2/UUID/10.0.0.2:7400,n3/UUID/10.0.0.3:7400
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
            var hash = layout.dataShard(shard).initialHash();
            if (hash.isPresent()) {
                text.append("copy ")
                        .append(shard)
                        .append(' ')
                        .append(hash.get())
                        .append('\n');
            }
            for (var tenant : layout.tenantsOn(shard)) {
                text.append("tenant ").append(tenant).append(' ').append(shard).append('\n');
            }
        }
        layout.lastSplit()
                .ifPresent(split -> text.append("split ").append(split.text()).append('\n'));
        return text.toString();
    }

    /** Parses a stored layout, or throws {@link IllegalArgumentException} if the text is not one. */
    static Layout parse(String text) {
        long revision = -1;
        var shards = new ArrayList<Layout.DataShard>();
        var tenants = new HashMap<TenantName, Integer>();
        var split = Optional.<ShardSplit>empty();
        for (var line : text.lines().toList()) {
            var words = List.of(line.split(" ", 3));
            var kind = words.get(0);
            if (kind.equals("revision") && words.size() == 2) {
                revision = Long.parseLong(words.get(1));
            } else if (kind.equals("shard")
                    && words.size() == 3
                    && words.get(1).equals(Integer.toString(shards.size() + 1))) {
                shards.add(new Layout.DataShard(MemberListFormat.parse(words.get(2)), Optional.empty()));
            } else if (kind.equals("copy")
                    && words.size() == 3
                    && !shards.isEmpty()
                    && words.get(1).equals(Integer.toString(shards.size()))) {
                var founders = shards.remove(shards.size() - 1).founders();
                shards.add(new Layout.DataShard(founders, Optional.of(words.get(2))));
            } else if (kind.equals("split") && words.size() == 3) {
                split = Optional.of(ShardSplit.parse(words.get(1) + " " + words.get(2)));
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
        return new Layout(revision, shards, tenants, split);
    }
}
