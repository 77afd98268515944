/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.node;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorummq.control.metadata.ClusterFiles;
import java.io.IOException;
import java.util.List;

/** Makes a new cluster look as if release 0.1.0 had created it. */
public final class EarlierFounding {
    private EarlierFounding() {}

    /** Removes the founding level and the role of the first credential, and appends lines to the stored credentials. */
    public static void simulate(Node leader, String... credentials) throws IOException {
        var files =
                leader.assembly().shards().metadata().serving().orElseThrow().files();
        for (var name : List.of(ClusterFiles.CONFIGURATION, ClusterFiles.CREDENTIALS)) {
            var text = UTF_8.decode(files.readAll(name).orElseThrow()).toString();
            var earlier = text.replaceAll("founding-level=\\d+\n| roles=quorummq-admin|# .*\n", "");
            var added = name.equals(ClusterFiles.CREDENTIALS) ? String.join("\n", credentials) + "\n" : "";
            files.replace(name, UTF_8.encode(earlier + added)).join();
        }
    }
}
