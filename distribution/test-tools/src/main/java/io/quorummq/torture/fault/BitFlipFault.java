/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.torture.fault;

import io.quorummq.localcluster.FaultPrerequisite;
import io.quorummq.localcluster.LocalNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;

/**
 * A fault that flips one bit on the disk of a stopped follower. The node must detect the corruption, name the file, and
 * never serve the corrupt data. Damage that it cannot repair automatically is repaired as described in the manual.
 */
final class BitFlipFault implements Fault {
    private static final Duration CHECKPOINT_MAX = Duration.ofMinutes(2);

    private final BitFlipTarget target;

    BitFlipFault(BitFlipTarget target) {
        this.target = target;
    }

    @Override
    public String name() {
        return "bit-flip-" + target.nameSuffix();
    }

    @Override
    public String description() {
        return "one bit is flipped in " + target.description()
                + " of a follower; the corruption must be detected and repaired";
    }

    @Override
    public Set<FaultPrerequisite> prerequisites() {
        return Set.of();
    }

    @Override
    public void inject(FaultContext context) throws Exception {
        var node = FaultTargetRole.FOLLOWER.pickNode(context);
        context.markDisruption();
        node.kill();
        var flipped = target.flip(NodeFiles.of(node, context.shard()), context.random());
        context.note("%s of %s".formatted(flipped, node.label()));
        node.start();
        if (target.preventsStartup()) {
            requireStartupFailure(context, node, flipped);
            context.awaitService();
            ReplicaAdmin.replace(context, node);
        } else {
            context.awaitService();
            context.awaitHealthy();
        }
        ReplicaAdmin.awaitEqual(context);
        requireDetected(context, node, flipped);
        context.awaitService();
    }

    private static void requireStartupFailure(FaultContext context, LocalNode node, FlippedBit flipped)
            throws Exception {
        var exitCode = FaultWaits.awaitExit(context, node, "one bit of its Raft log is corrupt");
        if (exitCode == 0 || !node.recentOutput().contains("quorummq cluster replace")) {
            throw new FaultFailure("%s exited with code %d and did not name the repair command after a flip of %s:%n%s"
                    .formatted(node.label(), exitCode, flipped, node.recentOutput()));
        }
        requireNamed(node, flipped);
    }

    /**
     * Fails unless the corruption is detected. Bytes that were overwritten or deleted need not be detected; a deleted
     * file is removed from the disk at the next checkpoint.
     */
    private static void requireDetected(FaultContext context, LocalNode node, FlippedBit flipped) throws Exception {
        if (!FaultWaits.holdsWithin(context, CHECKPOINT_MAX, () -> isNamed(node, flipped) || !flipped.isStillThere())) {
            throw new FaultFailure("the replicas are reported as equal, but no node detected the flip of " + flipped);
        }
        context.note(
                isNamed(node, flipped) ? "the corruption was detected" : "the corrupt data was overwritten or deleted");
    }

    private static void requireNamed(LocalNode node, FlippedBit flipped) throws IOException {
        if (!isNamed(node, flipped)) {
            throw new FaultFailure("%s did not report the corrupt file %s:%n%s"
                    .formatted(node.label(), flipped.file(), node.recentOutput()));
        }
    }

    private static boolean isNamed(LocalNode node, FlippedBit flipped) throws IOException {
        return (Files.readString(NodeFiles.log(node)) + node.recentOutput()).contains(name(flipped.file()));
    }

    /**
     * Returns the file name to look for in the log. Queue data files have purely numeric names, so their directory is
     * included.
     */
    private static String name(Path file) {
        var names = file.getNameCount();
        var isNumber = file.getFileName().toString().matches("\\d+");
        return file.subpath(names - (isNumber ? 2 : 1), names).toString();
    }
}
