/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.control.simulation;

import io.quorummq.control.shard.DataDirectory;
import io.quorummq.core.ConfigurationException;
import io.quorummq.core.file.DurableText;
import io.quorummq.replication.backup.ShardOrigin;
import io.quorummq.replication.consensus.ShardId;
import io.quorummq.replication.store.Disk;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** A node's files as one of its processes uses them. The process can crash before each change. */
record SimulatedDataDirectory(SimulatedNode node, SimulatedScheduler process, SafetyChecker checker)
        implements DataDirectory {
    private static final long DISK_BYTES = 100L << 30;

    private void step() throws IOException {
        if (!process.step()) {
            throw new IOException("the process has ended");
        }
    }

    private void write() throws IOException {
        step();
        if (node.isDiskFull()) {
            throw new IOException("No space left on device");
        }
    }

    @Override
    public Path path() {
        return SimulatedNode.DATA;
    }

    @Override
    public DurableText file(String name) {
        return new DurableText() {
            @Override
            public Optional<String> read() {
                return Optional.ofNullable(node.texts.get(name));
            }

            @Override
            public void write(String text) {
                try {
                    SimulatedDataDirectory.this.write();
                } catch (IOException e) {
                    throw new ConfigurationException("cannot write " + name, e);
                }
                node.texts.put(name, text);
            }
        };
    }

    @Override
    public List<String> list() {
        return node.directories.keySet().stream()
                .map(directory -> directory.getName(1).toString())
                .toList();
    }

    @Override
    public boolean exists(Path directory) {
        return node.directories.keySet().stream().anyMatch(path -> path.startsWith(directory));
    }

    /** Writes to a replica's files are not steps, because the simulated Raft group decides when they happen. */
    @Override
    public Disk disk(Path directory) throws IOException {
        if (!exists(directory)) {
            write();
        }
        var disk = node.directories.computeIfAbsent(directory, path -> new MemoryDisk());
        return directory.endsWith("files") ? disk : disk.guardedBy(this::write);
    }

    /** The target's disk object stays, because a replica that is not open yet already has it. */
    @Override
    public void move(Path from, Path to) throws IOException {
        step();
        if (from.getFileName().toString().startsWith("shard-")) {
            node.directories.put(to, node.directories.remove(ShardId.filesIn(from)));
            node.abandonedLogs.put(
                    to,
                    node.raftLogs.remove(
                            Integer.valueOf(from.getFileName().toString().substring("shard-".length()))));
            return;
        }
        Objects.requireNonNull(node.directories.get(to))
                .copyFrom(Objects.requireNonNull(node.directories.remove(from)));
    }

    @Override
    public void sync(Path directory) throws IOException {
        step();
    }

    @Override
    public void delete(Path directory) throws IOException {
        if (exists(directory)) {
            step();
            node.directories.keySet().removeIf(path -> path.startsWith(directory));
            var name = directory.getName(1).toString();
            if (name.startsWith("shard-")) {
                var shard = Integer.parseInt(name.substring("shard-".length()));
                Optional.ofNullable(node.raftLogs.remove(shard))
                        .ifPresent(log -> checker.replicaDeleted(node, shard, log));
            }
            checker.checkMessages();
        }
    }

    @Override
    public long bytes(Path directory) {
        return Optional.ofNullable(node.directories.get(directory))
                .map(MemoryDisk::bytes)
                .orElse(0L);
    }

    @Override
    public long usableBytes() {
        return node.isDiskFull() ? 0 : DISK_BYTES;
    }

    @Override
    public long totalBytes() {
        return DISK_BYTES;
    }

    @Override
    public Optional<ShardOrigin> replicaIn(Path directory, ShardId shard) throws IOException {
        var stored = directory.equals(shard.directory(path()))
                ? node.raftLogs.get(Integer.valueOf(shard.name()))
                : node.abandonedLogs.get(directory);
        if (stored != null && stored.isDamaged) {
            throw new IOException("the Raft log is corrupt");
        }
        return stored == null || stored.length == 0 ? Optional.empty() : Optional.of(stored);
    }
}
