/* SPDX-License-Identifier: Apache-2.0 */
package io.quorummq.replication.consensus;

import io.quorummq.replication.leadership.BacklogFullException;
import io.quorummq.replication.leadership.FencedException;
import io.quorummq.replication.leadership.LeaderFile;
import io.quorummq.replication.leadership.LeaderFiles;
import io.quorummq.replication.leadership.Leadership;
import io.quorummq.replication.leadership.LeadershipHandler;
import io.quorummq.replication.leadership.LogCallback;
import io.quorummq.replication.store.FileName;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Simulates the broker. While its node is the leader, it writes files through the leader's view and checks the outcome
 * of each operation.
 */
final class SimulatedBroker implements LeadershipHandler {
    private static final int FILES_MAX = 8;
    private static final int FILE_BYTES_MAX = 300;

    private final ConsensusSimulation world;
    private final SimulatedReplica replica;
    private final RandomGenerator random;
    private @Nullable Leadership leadership;
    private @Nullable LeaderFiles files;
    private long appended;
    private long heard;
    private int names;

    SimulatedBroker(ConsensusSimulation world, SimulatedReplica replica, RandomGenerator random) {
        this.world = world;
        this.replica = replica;
        this.random = random;
    }

    void processBegins() {
        leadership = null;
        files = null;
    }

    @Override
    public void becomeLeader(Leadership begun) {
        world.promises().leadershipStarted(begun.term());
        world.promises().require(!replica.store().redoing(), () -> "term " + begun.term() + " begins during a redo");
        leadership = begun;
        files = new LeaderFiles(begun, replica.store());
        appended = 0;
        heard = 0;
        world.promises().checkTermStart(begun.term(), replica.store());
    }

    @Override
    public void prepareToStepDown(Leadership given) {
        files = null;
    }

    @Override
    public void loseLeadership(Leadership lost) {
        files = null;
    }

    /** Performs one random operation if this node believes that it is the leader. */
    void write() throws IOException {
        var now = files;
        var current = leadership;
        if (now == null || current == null || now.isFenced()) {
            return;
        }
        try {
            operation(now);
            var term = current.term();
            var amount = appended;
            now.barrier(new LogCallback() {
                @Override
                public void committed() {
                    world.promises().acknowledged(term, amount);
                    if (leadership != current) {
                        // The last callbacks of a term may arrive after this node has become the leader again.
                        return;
                    }
                    world.promises().require(amount >= heard, () -> "callbacks of term " + term + " out of order");
                    heard = amount;
                }

                @Override
                public void failed(FencedException reason) {
                    world.promises().failed();
                }
            });
        } catch (FencedException | BacklogFullException e) {
            world.promises().refused();
        }
    }

    private void operation(LeaderFiles now) throws IOException {
        var all = now.list("");
        if (all.isEmpty() || (all.size() < FILES_MAX && random.nextInt(8) == 0)) {
            var created = now.create(new FileName("d/" + current().term() + "-" + ++names));
            appended++;
            write(created, random.nextInt(5), 1 + random.nextInt(100));
            return;
        }
        var file = now.find(all.get(random.nextInt(all.size()))).orElseThrow();
        int dice = random.nextInt(100);
        if (dice < 40) {
            write(file, file.length() > FILE_BYTES_MAX ? 0 : file.length(), 1 + random.nextInt(40));
        } else if (dice < 65) {
            write(file, random.nextInt(FILE_BYTES_MAX), 1 + random.nextInt(200));
        } else if (dice < 70) {
            var bytes = content(1 + random.nextInt(60));
            file.offer(random.nextInt(FILE_BYTES_MAX), bytes, LeaderFile.UNHEARD);
            appended += bytes.remaining();
        } else if (dice < 76) {
            file.fill(random.nextInt(FILE_BYTES_MAX));
            appended++;
        } else if (dice < 86) {
            file.truncate(random.nextInt(FILE_BYTES_MAX));
            appended++;
        } else if (dice < 91) {
            file.rename(random.nextBoolean() ? new FileName("r/" + random.nextInt(20)) : any(all));
            appended++;
        } else if (dice < 94) {
            var name = any(all);
            var bytes = content(1 + random.nextInt(60));
            int others = now.find(new FileName(name.value() + ".new")).isPresent() ? 3 : 2;
            var unused = now.replace(name, bytes);
            appended += others + bytes.remaining();
        } else {
            file.delete();
            appended++;
        }
    }

    private void write(LeaderFile file, long offset, int length) throws IOException {
        file.write(offset, content(length), LeaderFile.UNHEARD);
        appended += length;
    }

    /** Reads and checks a whole file, provided that all of this leader's writes have been acknowledged. */
    void read() throws IOException {
        var now = files;
        var current = leadership;
        if (now == null || current == null || now.isFenced() || heard < appended) {
            return;
        }
        var all = now.list("");
        if (!all.isEmpty() && world.promises().lastWritingTerm() == current.term()) {
            var name = any(all);
            var file = now.find(name).orElseThrow();
            var bytes = ByteBuffer.allocate((int) file.length());
            file.read(0, bytes);
            world.promises().checkRead(name.value(), bytes.array());
        }
    }

    private Leadership current() {
        if (leadership == null) {
            throw new IllegalStateException("this node does not lead");
        }
        return leadership;
    }

    private FileName any(List<FileName> all) {
        return all.get(random.nextInt(all.size()));
    }

    private ByteBuffer content(int length) {
        var bytes = new byte[length];
        random.nextBytes(bytes);
        return ByteBuffer.wrap(bytes);
    }
}
