/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.cluster;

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
 * The disk of one node's data: a small ext4 file system in a file, which can really be filled, broken, and lose its power. Needs root.
 */
public final class NodeDisk implements AutoCloseable {
    private static final int MEGABYTE = 1 << 20;
    private static final int SECTOR = 512;
    /** The node may be quicker than whoever takes all that is free. */
    private static final long LEFT_TO_WRITE = 16L * MEGABYTE;

    private static final int BUSY_TRIES_MAX = 50;
    private static final int BUSY_MILLIS = 100;
    /** EXT4_IOC_SHUTDOWN with a flag that says: not even the journal is written. */
    private static final String CUT_POWER =
            "open(my $disk, '<', $ARGV[0]) or die $!; my $how = pack('I', 2); ioctl($disk, 0x8004587D, $how) or die $!";

    private final Path image;
    private final Path data;

    private NodeDisk(Path image, Path data) {
        this.image = image;
        this.data = data;
    }

    /** Why this machine cannot give one; empty if it can. */
    static Optional<String> missing() {
        if (!Need.isRoot()) {
            return Optional.of("mounting disks requires root");
        }
        return Need.missingFile(Path.of("/dev/loop-control"))
                .or(() -> Need.missingProgram(
                        "mkfs.ext4", "mount", "umount", "findmnt", "fallocate", "cp", "rm", "perl"));
    }

    /** Puts a disk of this size, in a file that is made, over a data directory; what is in there is on the disk then. */
    static NodeDisk over(Path data, Path image, int megabytes) throws IOException {
        try (var file = new RandomAccessFile(image.toFile(), "rw")) {
            file.setLength((long) megabytes * MEGABYTE);
        }
        Tool.run("mkfs.ext4", "-q", "-F", "-m", "0", image.toString());
        var before = data.resolveSibling(data.getFileName() + ".before");
        Files.move(data, before);
        Files.createDirectory(data);
        var disk = new NodeDisk(image, data);
        disk.mount();
        try {
            Files.setPosixFilePermissions(data, PosixFilePermissions.fromString("rwx------"));
            Files.delete(data.resolve("lost+found"));
            Tool.run("cp", "-a", before + "/.", data.toString());
            Tool.run("rm", "-r", before.toString());
        } catch (IOException e) {
            disk.close();
            throw e;
        }
        return disk;
    }

    private void mount() throws IOException {
        Tool.run("mount", "-o", "loop,errors=remount-ro", image.toString(), data.toString());
    }

    /** Takes all room, to the last byte: nearly all at once, then big pieces, then what is left of a block at the end. */
    public void fill() throws IOException {
        take(freeBytes() - LEFT_TO_WRITE);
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

    /** Takes room until about this many bytes are left. */
    public void fillUntil(long freeBytes) throws IOException {
        take(freeBytes() - freeBytes);
    }

    /** Has the file system set them aside, which writes nothing. */
    private void take(long bytes) throws IOException {
        if (bytes > 0) {
            var taken = Files.exists(filler()) ? Files.size(filler()) : 0;
            Tool.run("fallocate", "--offset=" + taken, "--length=" + bytes, filler().toString());
        }
    }

    /** What is left for whoever writes. */
    public long freeBytes() {
        return data.toFile().getUsableSpace();
    }

    /** Gives back the room that was taken. */
    public void makeRoom() throws IOException {
        Files.deleteIfExists(filler());
    }

    private Path filler() {
        return data.resolve("filler");
    }

    /**
     * What was not fsynced is gone, and everything fails from now on, as when the power goes. The process is to be killed next, then the
     * disk put back by {@link #remount}.
     */
    public void powerCut() throws IOException {
        Tool.run("perl", "-e", CUT_POWER, data.toString());
    }

    /** As if the disk broke: from now on every write fails. It is well again after {@link #remount}. */
    public void fail() throws IOException {
        var device = Path.of(Tool.run("findmnt", "-n", "-o", "SOURCE", data.toString()));
        Files.writeString(Path.of("/sys/fs/ext4/" + device.getFileName() + "/trigger_fs_error"), "as a test wants it");
    }

    /** Takes the disk out and puts it back with what is durable on it; no process may have a file open there. */
    public void remount() throws IOException, InterruptedException {
        unmount();
        mount();
    }

    /** A process that was killed may hold its files for a moment. */
    private void unmount() throws IOException, InterruptedException {
        for (int tries = 1; ; tries++) {
            try {
                Tool.run("umount", data.toString());
                return;
            } catch (IOException busy) {
                if (tries == BUSY_TRIES_MAX) {
                    throw busy;
                }
                new CountDownLatch(1).await(BUSY_MILLIS, MILLISECONDS);
            }
        }
    }

    /** Takes the disk out for good; if somebody still has files open there, as soon as they are closed. */
    @Override
    public void close() throws IOException {
        Tool.run("umount", "--lazy", data.toString());
    }
}
