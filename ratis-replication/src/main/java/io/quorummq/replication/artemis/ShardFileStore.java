/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.artemis;

import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.attribute.FileAttributeView;
import java.nio.file.attribute.FileStoreAttributeView;

/** The leader's disk as Artemis monitors it. It has no usable space while the disks of a majority of the replicas are full. */
final class ShardFileStore extends FileStore {
    private final FileStore local;
    private final ShardDisk disk;

    ShardFileStore(ShardDisk disk) throws IOException {
        this.local = Files.getFileStore(disk.directory());
        this.disk = disk;
    }

    @Override
    public long getUsableSpace() {
        return disk.isMajorityFull().getAsBoolean() ? 0 : disk.usableBytes();
    }

    @Override
    public long getTotalSpace() throws IOException {
        return local.getTotalSpace();
    }

    @Override
    public long getUnallocatedSpace() throws IOException {
        return local.getUnallocatedSpace();
    }

    @Override
    public String name() {
        return local.name();
    }

    @Override
    public String type() {
        return local.type();
    }

    @Override
    public boolean isReadOnly() {
        return local.isReadOnly();
    }

    @Override
    public boolean supportsFileAttributeView(Class<? extends FileAttributeView> type) {
        return local.supportsFileAttributeView(type);
    }

    @Override
    public boolean supportsFileAttributeView(String name) {
        return local.supportsFileAttributeView(name);
    }

    @Override
    public <V extends FileStoreAttributeView> V getFileStoreAttributeView(Class<V> type) {
        return local.getFileStoreAttributeView(type);
    }

    @Override
    public Object getAttribute(String attribute) throws IOException {
        return local.getAttribute(attribute);
    }
}
