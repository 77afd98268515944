/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.localcluster;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;

/**
 * The data disk of one node: a small file-backed ext4 file system that can be filled, made to fail, or subjected to a
 * power failure. Requires root.
 */
public final class NodeDisk implements AutoCloseable {
    private static final int MEGABYTE = 1 << 20;
    private static final int SECTOR = 512;
    /**
     * The space that is filled by writing instead of being allocated at once, because the node may use some of the free
     * space first.
     */
    private static final long LEFT_TO_WRITE = 16L * MEGABYTE;

    private static final int BUSY_TRIES_MAX = 50;
    private static final int BUSY_MILLIS = 100;
    /** Calls EXT4_IOC_SHUTDOWN with the flag that prevents even the journal from being flushed. */
    private static final String CUT_POWER =
            "open(my $disk, '<', $ARGV[0]) or die $!; my $how = pack('I', 2); ioctl($disk, 0x8004587D, $how) or die $!";

    private final Path image;
    private final Path data;

    private NodeDisk(Path image, Path data) {
        this.image = image;
        this.data = data;
    }

    /** Returns why this machine cannot provide such a disk, or empty if it can. */
    static Optional<String> missing() {
        if (!FaultPrerequisite.isRoot()) {
            return Optional.of("mounting disks requires root");
        }
        return FaultPrerequisite.missingFile(Path.of("/dev/loop-control"))
                .or(() -> FaultPrerequisite.missingProgram(
                        "mkfs.ext4", "mount", "umount", "findmnt", "fallocate", "cp", "rm", "perl"));
    }

    /**
     * Creates a disk image of the given size and mounts it over a data directory, moving the directory's contents onto
     * the disk.
     */
    static NodeDisk mountOver(Path data, Path image, int megabytes) throws IOException {
        try (var file = new RandomAccessFile(image.toFile(), "rw")) {
            file.setLength((long) megabytes * MEGABYTE);
        }
        SystemCommand.run("mkfs.ext4", "-q", "-F", "-m", "0", image.toString());
        var before = data.resolveSibling(data.getFileName() + ".before");
        Files.move(data, before);
        Files.createDirectory(data);
        var disk = new NodeDisk(image, data);
        disk.mount();
        try {
            Files.setPosixFilePermissions(data, PosixFilePermissions.fromString("rwx------"));
            Files.delete(data.resolve("lost+found"));
            SystemCommand.run("cp", "-a", before + "/.", data.toString());
            SystemCommand.run("rm", "-r", before.toString());
        } catch (IOException e) {
            disk.close();
            throw e;
        }
        return disk;
    }

    private void mount() throws IOException {
        SystemCommand.run("mount", "-o", "loop,errors=remount-ro", image.toString(), data.toString());
    }

    /**
     * Fills the disk to the last byte: most of it in one allocation, then with large writes, and finally the remainder
     * of the last block.
     */
    public void fill() throws IOException {
        allocate(freeBytes() - LEFT_TO_WRITE);
        for (int piece : new int[] {MEGABYTE, SECTOR}) {
            try (var filler = FileChannel.open(
                    filler(), StandardOpenOption.CREATE, StandardOpenOption.WRITE, StandardOpenOption.APPEND)) {
                var zeros = ByteBuffer.allocate(piece);
                while (true) {
                    filler.write(zeros.clear());
                }
            } catch (IOException full) {
                if (!String.valueOf(full.getMessage()).contains("No space left")) {
                    throw full;
                }
            }
        }
    }

    /** Fills the disk until about the given number of bytes is free. */
    public void fillUntil(long freeBytes) throws IOException {
        allocate(freeBytes() - freeBytes);
    }

    /** Allocates the given number of bytes without writing them. */
    private void allocate(long bytes) throws IOException {
        if (bytes > 0) {
            var taken = Files.exists(filler()) ? Files.size(filler()) : 0;
            SystemCommand.run("fallocate", "--offset=" + taken, "--length=" + bytes, filler().toString());
        }
    }

    /** Returns the number of bytes still available for writing. */
    public long freeBytes() {
        return data.toFile().getUsableSpace();
    }

    /** Frees the space that was used to fill the disk. */
    public void freeSpace() throws IOException {
        Files.deleteIfExists(filler());
    }

    private Path filler() {
        return data.resolve("filler");
    }

    /**
     * Simulates a power failure: data that was not fsynced is lost, and all further I/O fails. The caller must then
     * kill the process and restore the disk with {@link #remount}.
     */
    public void powerCut() throws IOException {
        SystemCommand.run("perl", "-e", CUT_POWER, data.toString());
    }

    /** Simulates a disk failure, so that every write fails until {@link #remount} is called. */
    public void fail() throws IOException {
        var device = Path.of(SystemCommand.run("findmnt", "-n", "-o", "SOURCE", data.toString()));
        Files.writeString(Path.of("/sys/fs/ext4/" + device.getFileName() + "/trigger_fs_error"), "as a test wants it");
    }

    /** Unmounts and remounts the disk, which keeps only its durable contents. No process may have a file open on it. */
    public void remount() throws IOException, InterruptedException {
        unmount();
        mount();
    }

    /** Unmounts the disk with retries, because a killed process may keep its files open for a moment. */
    private void unmount() throws IOException, InterruptedException {
        for (int tries = 1; ; tries++) {
            try {
                SystemCommand.run("umount", data.toString());
                return;
            } catch (IOException busy) {
                if (tries == BUSY_TRIES_MAX) {
                    throw busy;
                }
                new CountDownLatch(1).await(BUSY_MILLIS, MILLISECONDS);
            }
        }
    }

    /** Unmounts the disk permanently. If files are still open on it, that happens as soon as they are closed. */
    @Override
    public void close() throws IOException {
        SystemCommand.run("umount", "--lazy", data.toString());
    }
}
