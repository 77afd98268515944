/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.configuration;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorummq.control.metadata.ClusterFiles;
import io.quorummq.control.protocol.ConfigRevision;
import io.quorummq.core.thread.BackgroundTasks;
import io.quorummq.replication.leadership.LeaderFiles;
import io.quorummq.replication.store.FileName;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The configuration revisions in the replicated files of a shard, as its leader sees them. Every shard has the revision
 * that it runs with, so that no later leader can go back to an older one. Shard 0 also has the history.
 */
record RevisionFiles(LeaderFiles files) {
    /** The number of revisions in the history, including the current one. */
    static final int REVISIONS_MAX = 20;

    private static final String EARLIER = "cluster/revisions/";

    Optional<ConfigRevision> current() throws IOException {
        return read(ClusterFiles.REVISION);
    }

    private Optional<ConfigRevision> read(FileName name) throws IOException {
        return files.readAll(name)
                .map(bytes -> ConfigRevision.parse(UTF_8.decode(bytes).toString()));
    }

    /** Stores a revision that shard 0 has committed, unless the shard has the same or a later one. */
    void advanceTo(ConfigRevision revision) throws IOException {
        if (current().filter(stored -> stored.number() >= revision.number()).isEmpty()) {
            write(ClusterFiles.REVISION, revision);
            files.sync();
        }
    }

    /** Moves the current revision into the history, and returns when its successor is committed. */
    void append(ConfigRevision current, ConfigRevision next) throws IOException {
        write(earlier(current.number()), current);
        write(ClusterFiles.REVISION, next);
        var kept = new ArrayList<FileName>();
        for (var number = next.number() - 1; number > next.number() - REVISIONS_MAX; number--) {
            kept.add(earlier(number));
        }
        for (var name : files.list(EARLIER)) {
            var file = files.find(name);
            if (!kept.contains(name) && file.isPresent()) {
                file.get().delete();
            }
        }
        files.sync();
    }

    private void write(FileName name, ConfigRevision revision) throws IOException {
        BackgroundTasks.logFailure(files.replace(name, UTF_8.encode(revision.text())), "storing " + revision);
    }

    private static FileName earlier(long number) {
        return new FileName(EARLIER + number);
    }

    /** Returns the revisions that are kept, with the current one first. */
    List<ConfigRevision> history() throws IOException {
        var revisions = new ArrayList<ConfigRevision>();
        var current = current();
        if (current.isPresent()) {
            revisions.add(current.get());
            var newest = current.get().number();
            for (var number = newest - 1; number > newest - REVISIONS_MAX; number--) {
                read(earlier(number)).ifPresent(revisions::add);
            }
        }
        return revisions;
    }
}
