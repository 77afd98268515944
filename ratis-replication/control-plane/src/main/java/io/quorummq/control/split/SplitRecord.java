/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.split;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorummq.control.layout.ShardSplit;
import io.quorummq.control.metadata.ClusterFiles;
import io.quorummq.control.protocol.SplitStep;
import io.quorummq.control.shard.Shard;
import io.quorummq.replication.leadership.LeaderFiles;
import io.quorummq.replication.store.FileName;
import java.io.IOException;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * A shard's own record of the last split that it took part in, which is the replicated file {@code cluster/split}. The
 * log entry that changes the source shard's record from prepared to done or cancelled decides the split. The new shard
 * begins with a copy of the prepared record.
 *
 * @param term the Raft term in which the engine was stopped; its files no longer change in later terms
 * @param clockMillis the cluster time at which the engine was stopped
 * @param transactions the journal ids of the tenant's prepared XA transactions
 * @param hash identifies the files with which the new shard begins; empty until the split is done, and on the new shard
 */
record SplitRecord(ShardSplit split, long term, long clockMillis, Set<Long> transactions, String hash) {
    static final FileName FILE = new FileName("cluster/split");

    SplitRecord {
        transactions = Set.copyOf(transactions);
    }

    static SplitRecord cancelled(ShardSplit split, String reason) {
        return new SplitRecord(split.cancelled(reason), 0, 0, Set.of(), "");
    }

    /** Reads the leader's record, including a change that is not committed yet. */
    static Optional<SplitRecord> read(LeaderFiles files) throws IOException {
        return files.readAll(FILE).map(bytes -> parse(UTF_8.decode(bytes).toString()));
    }

    /** Returns this node's committed record of the given split, unless its replica has none or cannot be read now. */
    static Optional<SplitRecord> committed(Shard shard, ShardSplit split) {
        var files = new ClusterFiles(() -> shard.state().store());
        return files.version(FILE)
                .flatMap(files::text)
                .map(SplitRecord::parse)
                .filter(record -> record.split.number() == split.number());
    }

    static SplitRecord parse(String text) {
        var values = new HashMap<String, String>();
        text.lines().map(line -> line.split("=", 2)).forEach(pair -> values.put(pair[0], pair[1]));
        return new SplitRecord(
                ShardSplit.parse(values.getOrDefault("split", "")),
                Long.parseLong(values.getOrDefault("term", "")),
                Long.parseLong(values.getOrDefault("clock", "")),
                Arrays.stream(values.getOrDefault("transactions", "").split(" ", -1))
                        .filter(id -> !id.isEmpty())
                        .map(Long::valueOf)
                        .collect(Collectors.toSet()),
                values.getOrDefault("hash", ""));
    }

    /** Replaces the shard's record, and returns when the change is committed. */
    void write(LeaderFiles files) throws IOException {
        var text = "split=" + split.text() + "\nterm=" + term + "\nclock=" + clockMillis + "\ntransactions="
                + transactions.stream().sorted().map(String::valueOf).collect(Collectors.joining(" ")) + "\nhash="
                + hash + "\n";
        var _ = files.replace(FILE, UTF_8.encode(text));
        files.sync();
    }

    SplitStep step() {
        return split.step();
    }

    SplitRecord done(String confirmed) {
        return new SplitRecord(split.at(SplitStep.DONE), term, clockMillis, transactions, confirmed);
    }

    SplitRecord finished() {
        return new SplitRecord(split.at(SplitStep.FINISHED), term, clockMillis, Set.of(), hash);
    }
}
